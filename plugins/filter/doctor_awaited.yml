---
DOCUMENTATION:
  name: doctor_awaited
  version_added: "0.1.0"
  short_description: List the failures of cloudvip doctor that may resolve themselves
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
  positional: _input
  options:
    _input:
      description: For each node by name, the findings of C(cloudvip doctor --json) with the level C(failure).
      type: dict
      required: true
