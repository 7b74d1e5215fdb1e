---
DOCUMENTATION:
  name: is_written
  author: The cloudvip authors
  version_added: "0.2.0"
  short_description: Tell whether a node has files as they should be
  description:
    - Kept for compatibility; the roles do not use it.
    - Compares the input of M(cloudvip.ha.files) with what M(cloudvip.ha.node_info) has found.
    - A file at which that module has not looked counts as different.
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
EXAMPLES: |
  - name: Write the files if they differ
    cloudvip.ha.files:
      files: "{{ wanted }}"
    when: not wanted | cloudvip.ha.is_written(found)
RETURN:
  _value:
    description: Whether nothing has to change.
    type: bool
