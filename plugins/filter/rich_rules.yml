---
DOCUMENTATION:
  name: rich_rules
  author: The cloudvip authors (!UNKNOWN)
  version_added: "0.1.0"
  short_description: Read the rules of a firewalld policy
  description: Kept for compatibility; the roles do not use it. The documentation of release 0.2.0 says more.
  positional: _input
  options:
    _input:
      description: The text of the file.
      type: str
      required: true
