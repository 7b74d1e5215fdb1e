---
DOCUMENTATION:
  name: keepalived_own_lines
  version_added: "0.1.0"
  short_description: Find lines that a person has added to keepalived.conf
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
  positional: _input, template
  options:
    _input:
      description: For each node the text of its C(keepalived.conf). The filter ignores files that the role has not written.
      type: dict
      required: true
    template:
      description: The text of the role's template.
      type: str
      required: true
