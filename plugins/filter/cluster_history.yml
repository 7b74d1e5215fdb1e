---
DOCUMENTATION:
  name: cluster_history
  author: The cloudvip authors
  version_added: "0.2.0"
  short_description: Show what has moved in all clusters, when and why
  description:
    - Kept for compatibility; the roles do not use it.
    - Merges the histories of all nodes into the lines of one table, the latest of them last. Shows the last 100 events.
    - A node that died has kept nothing about it. So the table also says which node had not released a group that moved.
  positional: _input, hostvars, answers
  options:
    _input:
      description: The nodes of all clusters.
      type: list
      elements: str
      required: true
    hostvars:
      description: The C(hostvars) of Ansible.
      type: dict
      required: true
    answers:
      description: The variable in which each node has the result of C(cloudvip history --json).
      type: str
      required: true
EXAMPLES: |
  - name: Show what has moved
    ansible.builtin.debug:
      msg: "{{ ansible_play_hosts_all | cloudvip.ha.cluster_history(hostvars, 'history_of_node') }}"
    run_once: true
RETURN:
  _value:
    description: The lines.
    type: list
    elements: str
    sample:
      - TIME (UTC)           CLUSTER  WHAT                CLAIM  REASON
      - 2026-01-31 02:10:07  web      main moved to web2  0.3 s  the cluster started it here, and has lost web1; web1 had not released it
