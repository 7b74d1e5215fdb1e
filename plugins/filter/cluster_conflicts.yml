---
DOCUMENTATION:
  name: cluster_conflicts
  author: The cloudvip authors
  version_added: "0.1.0"
  short_description: List conflicts between the clusters of an inventory
  description:
    - Kept for compatibility; the roles do not use it.
    - Compares each cluster with those before it in the inventory. Two clusters may not share a machine, the address of a VIP in the
      same subnet, the name of a public IP, or a route rule.
  positional: _input, hostvars, groups, hosts
  options:
    _input:
      description: The nodes of one or more clusters, by inventory name.
      type: list
      elements: str
      required: true
    hostvars:
      description: The C(hostvars) of Ansible.
      type: dict
      required: true
    groups:
      description: The C(groups) of the inventory.
      type: dict
      required: true
    hosts:
      description: The hosts of all clusters, in the order of the inventory.
      type: list
      elements: str
      required: true
EXAMPLES: |
  - name: Refuse a VIP that two clusters have
    ansible.builtin.fail:
      msg: "{{ conflicts | join('; ') }}"
    when: conflicts | length > 0
    vars:
      conflicts: "{{ cloudvip_nodes | cloudvip.ha.cluster_conflicts(hostvars, groups, ansible_play_hosts_all) }}"
RETURN:
  _value:
    description: The conflicts. Each names both clusters.
    type: list
    elements: str
