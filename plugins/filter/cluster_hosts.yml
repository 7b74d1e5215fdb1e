---
DOCUMENTATION:
  name: cluster_hosts
  author: The cloudvip authors (!UNKNOWN)
  version_added: "0.1.0"
  short_description: Return the hosts for the first play of a playbook
  description:
    - Returns the group of all clusters. If it is missing or empty, returns C(localhost), on which a task can fail and say why.
    - Ansible itself would skip a play without hosts and report success.
    - Fails if a file with variables of the inventory is no valid YAML, and names the file and the line.
    - Fails for a C(--start-at-task) inside the collection's playbooks, and for C(--tags) that select no task of the run.
  positional: _input, root, sources
  options:
    _input:
      description: The C(groups) of the inventory.
      type: dict
      required: true
    root:
      description: The group that holds the hosts of all clusters.
      type: str
      default: cloudvip
    sources:
      description: The C(ansible_inventory_sources), whose C(host_vars) and C(group_vars) the filter checks.
      type: list
      elements: str
      default: []
EXAMPLES: |
  - name: Begin
    hosts: "{{ groups | cloudvip.ha.cluster_hosts }}"
RETURN:
  _value:
    description: The pattern for C(hosts).
    type: str
