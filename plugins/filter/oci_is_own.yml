---
DOCUMENTATION:
  name: oci_is_own
  author: The cloudvip authors (!UNKNOWN)
  version_added: "0.1.0"
  short_description: Tell whether the role may change a dynamic group or a policy
  description: Kept for compatibility; the roles do not use it. The documentation of release 0.2.0 says more.
  positional: _input, description
  options:
    _input:
      description: The C(diff.before) that M(cloudvip.ha.oci_dynamic_group) or M(cloudvip.ha.oci_policy) returns. Empty if the object does not exist.
      type: dict
      required: true
    description:
      description: The description of the cluster's own object.
      type: str
      required: true
