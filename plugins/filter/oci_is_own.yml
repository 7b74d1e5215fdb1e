---
DOCUMENTATION:
  name: oci_is_own
  version_added: "0.1.0"
  short_description: Tell whether the role may change a dynamic group or a policy
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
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
