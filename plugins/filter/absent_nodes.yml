---
DOCUMENTATION:
  name: absent_nodes
  version_added: "0.2.0"
  short_description: Return the data that the running nodes have stored about absent nodes
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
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
