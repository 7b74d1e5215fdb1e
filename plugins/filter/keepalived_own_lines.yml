---
DOCUMENTATION:
  name: keepalived_own_lines
  author: The cloudvip authors
  version_added: "0.1.0"
  short_description: Find lines that a person has added to keepalived.conf
  description:
    - Kept for compatibility; the roles do not use it.
    - Looks at files that the role C(keepalived) has written, and returns the lines and blocks that no version of the role has written.
    - Ignores different values, so a changed list of VIPs does not count as an addition.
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
EXAMPLES: |
  - name: Show what would be lost
    ansible.builtin.debug:
      msg: "{{ {'n1': lookup('file', 'n1.conf')} | cloudvip.ha.keepalived_own_lines(lookup('file', 'keepalived.conf.j2')) }}"
RETURN:
  _value:
    description: Each added line, with its node and the block that contains it. An added block appears only with its first line.
    type: list
    elements: str
