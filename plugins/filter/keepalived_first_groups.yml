---
DOCUMENTATION:
  name: keepalived_first_groups
  author: The cloudvip authors
  version_added: "0.1.0"
  short_description: List the VIP groups that get their first master on a node
  description:
    - Kept for compatibility; the roles do not use it.
    - For use before keepalived starts. The first master of a group claims it, so the group's present holder must become master first.
    - Returns the groups that the node holds. If keepalived runs on no node yet, also returns groups that no node holds and that prefer
      this one.
  positional: _input, node, statuses
  options:
    _input:
      description: The model, see P(cloudvip.ha.vip_model#filter).
      type: dict
      required: true
    node:
      description: The node's name in the model.
      type: str
      required: true
    statuses:
      description: For each node on which keepalived does not run, its output of C(cloudvip status --json).
      type: dict
      required: true
EXAMPLES: |
  - name: Show what this node has to begin with
    ansible.builtin.debug:
      msg: "{{ cloudvip_model | cloudvip.ha.keepalived_first_groups(node='vr1', statuses={'vr1': status}) }}"
RETURN:
  _value:
    description: The names of the groups.
    type: list
    elements: str
