---
DOCUMENTATION:
  name: oci_foreign_policy
  author: The cloudvip authors
  version_added: "0.1.0"
  short_description: Say why a cluster cannot use an existing policy
  description:
    - Kept for compatibility; the roles do not use it.
    - The role never changes statements that somebody else has written. The cluster can use them if no permission is missing.
  positional: _input, name, statements
  options:
    _input:
      description: The permissions that no policy grants, as M(cloudvip.ha.oci_policy_info) returns them.
      type: list
      elements: str
      required: true
    name:
      description: The name of the policy.
      type: str
      required: true
    statements:
      description: The statements that the nodes need.
      type: list
      elements: str
      required: true
EXAMPLES: |
  - name: Refuse a policy that is not enough
    ansible.builtin.assert:
      that: policies.missing_permissions | cloudvip.ha.oci_foreign_policy('web', statements) | length == 0
RETURN:
  _value:
    description: The problems. Empty if there are none.
    type: list
    elements: str
