---
DOCUMENTATION:
  name: cluster_status
  author: The cloudvip authors
  version_added: "0.1.0"
  short_description: Show which node serves which VIP, and what is not well
  description:
    - Kept for compatibility; the roles do not use it.
    - Returns the lines of a table with a row for each VIP of each cluster, and below it a line for each problem of a node.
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
      description: The variable in which each node has the result of C(cloudvip status --json).
      type: str
      required: true
EXAMPLES: |
  - name: Show where the VIPs are
    ansible.builtin.debug:
      msg: "{{ ansible_play_hosts_all | cloudvip.ha.cluster_status(hostvars, 'status_of_node') }}"
    run_once: true
RETURN:
  _value:
    description: The lines.
    type: list
    elements: str
    sample:
      - CLUSTER  VIP   ADDRESS     NODE  SINCE
      - web      shop  192.0.2.50  web1  3 h
      - "All is well: each node would take over."
