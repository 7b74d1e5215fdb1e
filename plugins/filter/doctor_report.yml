---
DOCUMENTATION:
  name: doctor_report
  author: The cloudvip authors (!UNKNOWN)
  version_added: "0.1.0"
  short_description: Report what is wrong with a node and how to fix it
  description:
    - Turns the failures that C(cloudvip doctor --json) has found into a text that says how to fix each.
  positional: _input
  options:
    _input:
      description: The findings of the level C(failure).
      type: list
      elements: dict
      required: true
    missing:
      description: The needed permissions that no policy grants. Leave it out if nobody has read the policies.
      type: list
      elements: str
EXAMPLES: |
  - name: Say what is wrong
    ansible.builtin.fail:
      msg: "{{ failures | cloudvip.ha.doctor_report(missing=['VNIC_ASSIGN']) }}"
RETURN:
  _value:
    description: The text.
    type: str
