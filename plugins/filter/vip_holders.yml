---
DOCUMENTATION:
  name: vip_holders
  author: The cloudvip authors
  version_added: "0.1.0"
  short_description: Show which node has which VIP
  description:
    - Kept for compatibility; the roles do not use it.
    - Returns the lines of a table with a row for each VIP of each cluster. Use it at the end of a playbook that has built the model
      and asked the nodes.
  positional: _input, hostvars
  options:
    _input:
      description: The hosts of all clusters, in the order of the inventory.
      type: list
      elements: str
      required: true
    hostvars:
      description: The C(hostvars) of Ansible.
      type: dict
      required: true
EXAMPLES: |
  - name: Show where the VIPs are
    ansible.builtin.debug:
      msg: "{{ ansible_play_hosts_all | cloudvip.ha.vip_holders(hostvars) }}"
    run_once: true
RETURN:
  _value:
    description: The lines.
    type: list
    elements: str
    sample:
      - CLUSTER  VIP   ADDRESS     NODE
      - web      shop  192.0.2.50  web1
