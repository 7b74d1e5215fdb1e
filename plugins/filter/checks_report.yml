---
DOCUMENTATION:
  name: checks_report
  version_added: "0.1.0"
  short_description: Report the health checks that fail on a node
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
  positional: _input, node, serving
  options:
    _input:
      description: The output of C(cloudvip check --json), or an empty text if the command could not run.
      type: str
      required: true
    node:
      description: The node's name.
      type: str
      required: true
    serving:
      description:
        - With V(true), report only if the node serves a VIP group.
        - With V(false), report only if it serves none.
      type: bool
      required: true
