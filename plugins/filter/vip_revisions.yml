---
DOCUMENTATION:
  name: vip_revisions
  author: The cloudvip authors (!UNKNOWN)
  version_added: "0.1.0"
  short_description: Fingerprint the addresses of each VIP group
  description:
    - Returns a short text for each group. It changes when an address or its private IP is added, removed or replaced, and is the same
      for every node.
  positional: _input, private_ips, predicted
  options:
    _input:
      description: The cluster's model, which the role P(cloudvip.ha.node#role) builds.
      type: dict
      required: true
    private_ips:
      description:
        - Needed only for a model that the role P(cloudvip.ha.oci#role) has not completed. Maps each VIP's address to a dictionary with the
          C(id) of its private IP.
      type: dict
    predicted:
      description: Whether private IPs may be missing, because check mode does not create them.
      type: bool
      default: false
EXAMPLES: |
  - name: Show the revisions
    ansible.builtin.debug:
      msg: "{{ cloudvip_model | cloudvip.ha.vip_revisions }}"
RETURN:
  _value:
    description: The fingerprint of each group by its name.
    type: dict
    sample: {main: 0f3c2a9b71de}
