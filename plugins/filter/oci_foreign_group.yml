---
DOCUMENTATION:
  name: oci_foreign_group
  version_added: "0.1.0"
  short_description: Say why a cluster cannot use an existing dynamic group
  extends_documentation_fragment: cloudvip.ha.deprecated_filter
  positional: _input, name, description, instances, compartment_id
  options:
    _input:
      description: The C(diff.before) that M(cloudvip.ha.oci_dynamic_group) returns. Empty if the group does not exist.
      type: dict
      required: true
    name:
      description: The name of the group.
      type: str
      required: true
    description:
      description: The description of the cluster's own group.
      type: str
      required: true
    instances:
      description: The OCIDs of the nodes' instances, by node.
      type: dict
      required: true
    compartment_id:
      description: The OCID of the compartment with the instances.
      type: str
      required: true
