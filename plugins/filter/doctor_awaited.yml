---
DOCUMENTATION:
  name: doctor_awaited
  author: The cloudvip authors (!UNKNOWN)
  version_added: "0.1.0"
  short_description: List the failures of cloudvip doctor that may resolve themselves
  description: Kept for compatibility; the roles do not use it. The documentation of release 0.2.0 says more.
  positional: _input
  options:
    _input:
      description: For each node by name, the findings of C(cloudvip doctor --json) with the level C(failure).
      type: dict
      required: true
