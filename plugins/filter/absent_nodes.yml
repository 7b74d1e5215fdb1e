---
DOCUMENTATION:
  name: absent_nodes
  author: The cloudvip authors (!UNKNOWN)
  version_added: "0.2.0"
  short_description: Return the data that the running nodes have stored about absent nodes
  description: Kept for compatibility; the roles do not use it. The documentation of release 0.2.0 says more.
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
