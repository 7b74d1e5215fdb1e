---
DOCUMENTATION:
  name: notify_hooks
  author: The cloudvip authors (!UNKNOWN)
  version_added: "0.2.0"
  short_description: Parse the notification hooks of a cluster
  description:
    - Turns C(cloudvip_notify) into the hooks of a node's C(/etc/cloudvip/notify.json).
    - The model does not have them, because the address of a web hook is often a secret.
  positional: _input
  options:
    _input:
      description: The value of C(cloudvip_notify).
      type: raw
      required: true
EXAMPLES: |
  - name: Show the notification hooks
    ansible.builtin.debug:
      msg: "{{ cloudvip_notify | cloudvip.ha.notify_hooks }}"
RETURN:
  _value:
    description: The hooks.
    type: list
    elements: dict
    sample:
      - {kind: command, target: /usr/local/bin/after-move, "on": [moved, lost]}
