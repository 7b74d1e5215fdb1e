---
DOCUMENTATION:
  name: absent_problems
  version_added: "0.2.0"
  short_description: List what is wrong with the list of a cluster's absent nodes
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
  positional: _input, absent, groups
  options:
    _input:
      description: The cluster's nodes by inventory name.
      type: list
      elements: str
      required: true
    absent:
      description: The nodes that are down, of this cluster or another one.
      type: list
      elements: str
      required: true
    groups:
      description: The C(groups) of the inventory.
      type: dict
      required: true
    root:
      description: The group that contains all clusters.
      type: str
      default: cloudvip
