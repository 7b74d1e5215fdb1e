---
DOCUMENTATION:
  name: rich_rules
  version_added: "0.1.0"
  short_description: Read the rules of a firewalld policy
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
  positional: _input
  options:
    _input:
      description: The text of the file.
      type: str
      required: true
