---
DOCUMENTATION:
  name: absent_nodes
  author: The cloudvip authors
  version_added: "0.2.0"
  short_description: Return what the other nodes remember of absent nodes
  description:
    - Kept for compatibility; the roles do not use it.
    - Each node keeps the identity and the interfaces of all nodes of its cluster. With them, a run can change the cluster
      while some are down.
    - Run the role P(cloudvip.ha.node#role) first, which asks the nodes.
  positional: _input, absent, hostvars
  options:
    _input:
      description: The cluster's nodes by inventory name.
      type: list
      elements: str
      required: true
    absent:
      description: The nodes that are down.
      type: list
      elements: str
      required: true
    hostvars:
      description: The C(hostvars) of Ansible.
      type: dict
      required: true
    pods:
      description: The value of C(cloudvip_pods). A new POD needs all nodes.
      type: raw
      default: []
    engine:
      description: The wanted engine, which can only change while all nodes are up.
      type: str
      default: pacemaker
EXAMPLES: |
  - name: Show the addresses of a node that is down
    ansible.builtin.debug:
      msg: "{{ (cloudvip_nodes | cloudvip.ha.absent_nodes(['vr2'], hostvars)).facts.vr2.vnics | map(attribute='private_ip') }}"
RETURN:
  _value:
    description:
      - C(facts) has the fact C(cloudvip_vnic) of each absent node. C(problems) lists the reasons not to go on without them.
    type: dict
