---
DOCUMENTATION:
  name: fence_devices
  author: The cloudvip authors (!UNKNOWN)
  version_added: "0.2.0"
  short_description: Read the fence device of each node (internal)
  description:
    - This filter is internal to the collection's roles, and may change in any release.
    - Turns each node's C(cloudvip_fence_device) into the content of C(/etc/cloudvip/fence-devices.json).
    - The model does not have the devices, because they have passwords.
  positional: _input, hostvars
  options:
    _input:
      description: The nodes of a cluster.
      type: list
      elements: str
      required: true
    hostvars:
      description: The variables of each host.
      type: dict
      required: true
EXAMPLES: |
  - name: Show which nodes have a fence device
    ansible.builtin.debug:
      msg: "{{ cloudvip_nodes | cloudvip.ha.fence_devices(hostvars) | list }}"
RETURN:
  _value:
    description: For each node its C(agent), its C(options), and in C(secrets) those of their values that no message may show.
    type: dict
