---
DOCUMENTATION:
  name: without_vips
  author: The cloudvip authors (!UNKNOWN)
  version_added: "0.2.0"
  short_description: Return the model of a cluster that is to be removed
  description:
    - All VIPs are absent, and nothing is left that follows them.
  positional: _input, node
  options:
    _input:
      description: The cluster's model, which the role P(cloudvip.ha.node#role) builds.
      type: dict
      required: true
    node:
      description: A node that leaves its cluster. The model is then that of a cluster which has only this node.
      type: str
      default: ""
EXAMPLES: |
  - name: See which VIPs a cluster would lose
    ansible.builtin.debug:
      msg: "{{ (cloudvip_model | cloudvip.ha.without_vips).absent | map(attribute='name') }}"
RETURN:
  _value:
    description: The model.
    type: dict
