---
DOCUMENTATION:
  name: oci_foreign_group
  author: The cloudvip authors
  version_added: "0.1.0"
  short_description: Say why a cluster cannot use an existing dynamic group
  description:
    - Kept for compatibility; the roles do not use it.
    - The role never changes a rule that somebody else has written. The cluster can use such a group if it contains all nodes.
    - A group with the cluster's own description is refused only if it contains none of the cluster's instances. It then belongs to another
      cluster with the same name.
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
EXAMPLES: |
  - name: Refuse a group that the nodes are not in
    ansible.builtin.assert:
      that: planned.diff.before | cloudvip.ha.oci_foreign_group('web', 'The nodes of web', instances, compartment_id) | length == 0
RETURN:
  _value:
    description: The problems. Empty if there are none.
    type: list
    elements: str
