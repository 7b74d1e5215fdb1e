---
DOCUMENTATION:
  name: oci_permissions
  author: The cloudvip authors
  version_added: "0.1.0"
  short_description: List the permissions that a cluster's nodes need
  description:
    - Kept for compatibility; the roles do not use it.
    - Returns the permissions for the given features, for the option O(cloudvip.ha.oci_policy_info#module:needed_permissions).
  positional: _input
  options:
    _input:
      description: The features, as P(cloudvip.ha.oci_features#filter) returns them.
      type: list
      elements: str
      required: true
EXAMPLES: |
  - name: Find out what no policy grants
    cloudvip.ha.oci_policy_info:
      compartment_id: ocid1.compartment.oc1..cccc
      dynamic_group_id: ocid1.dynamicgroup.oc1..dddd
      needed_permissions: "{{ ['move'] | cloudvip.ha.oci_permissions }}"
RETURN:
  _value:
    description: The permissions.
    type: list
    elements: str
