---
DOCUMENTATION:
  name: oci_shared_addresses
  author: The cloudvip authors (!UNKNOWN)
  version_added: "0.1.0"
  short_description: List addresses that two clusters both want to use
  description: Kept for compatibility; the roles do not use it. The documentation of release 0.2.0 says more.
  positional: _input, hostvars
  options:
    _input:
      description: The hosts of all clusters.
      type: list
      elements: str
      required: true
    hostvars:
      description: The C(hostvars) of Ansible. The plans are in C(__oci_planned).
      type: dict
      required: true
