---
DOCUMENTATION:
  name: oci_features
  author: The cloudvip authors
  version_added: "0.1.0"
  short_description: List the features for which a cluster needs permissions
  description:
    - Kept for compatibility; the roles do not use it.
    - Returns the C(features) that P(cloudvip.ha.oci_statements#filter) needs for the VIPs of the model.
  positional: _input
  options:
    _input:
      description: The model, as P(cloudvip.ha.vip_model#filter) returns it.
      type: dict
      required: true
EXAMPLES: |
  - name: Let the nodes move their VIPs
    cloudvip.ha.oci_policy:
      name: cloudvip-vrouters
      compartment_id: ocid1.compartment.oc1..cccc
      statements: >-
        {{ group_id | cloudvip.ha.oci_statements('ocid1.compartment.oc1..cccc', cloudvip_model | cloudvip.ha.oci_features) }}
RETURN:
  _value:
    description: The features.
    type: list
    elements: str
    sample: [move]
