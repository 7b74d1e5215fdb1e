---
DOCUMENTATION:
  name: is_written
  version_added: "0.2.0"
  short_description: Tell whether a node has files as they should be
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
  positional: _input
  options:
    _input:
      description: The files, each with C(path) and C(content). One with another C(mode) than 0644 counts as different.
      type: list
      elements: dict
      required: true
    found:
      description: The result of M(cloudvip.ha.node_info), or an empty dictionary.
      type: dict
      required: true
    absent:
      description: The files that the node should not have.
      type: list
      elements: path
      default: []
