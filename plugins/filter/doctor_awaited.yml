---
DOCUMENTATION:
  name: doctor_awaited
  author: The cloudvip authors
  version_added: "0.1.0"
  short_description: Say which failures may disappear without anybody's help
  description:
    - Kept for compatibility; the roles do not use it.
    - Says in a few words what the nodes wait for, such as a permission that was just granted.
    - Returns an empty text if one of the failures needs a person, because waiting is then pointless.
  positional: _input
  options:
    _input:
      description: For each node by name, the findings of C(cloudvip doctor --json) with the level C(failure).
      type: dict
      required: true
EXAMPLES: |
  - name: Say what the node waits for
    ansible.builtin.debug:
      msg: "{{ {inventory_hostname: vip_agent_failures} | cloudvip.ha.doctor_awaited }}"
RETURN:
  _value:
    description: The text, empty if there is nothing to wait for.
    type: str
