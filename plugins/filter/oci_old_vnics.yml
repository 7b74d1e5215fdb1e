---
DOCUMENTATION:
  name: oci_old_vnics
  author: The cloudvip authors
  version_added: "0.1.0"
  short_description: List the VNICs of absent PODs
  description:
    - Kept for compatibility; the roles do not use it.
    - Returns the option O(cloudvip.ha.oci_vnic_attachment#module:attachments) for the VNICs of PODs with C(state=absent). Leaves out
      VNICs that another VIP needs.
  positional: _input
  options:
    _input:
      description: The model, as P(cloudvip.ha.vip_model#filter) returns it, with the VNICs of the nodes.
      type: dict
      required: true
    vnics:
      description: For each node its C(cloudvip_vnic) fact, see M(cloudvip.ha.vnic_facts).
      type: dict
      required: true
EXAMPLES: |
  - name: Detach the VNICs of absent PODs
    cloudvip.ha.oci_vnic_attachment:
      compartment_id: ocid1.compartment.oc1..cccc
      attachments: "{{ cloudvip_model | cloudvip.ha.oci_old_vnics(vnics=vnics) }}"
RETURN:
  _value:
    description: One entry per POD and node.
    type: list
    elements: dict
    sample:
      - instance_id: ocid1.instance.oc1.iad.aaaa
        subnet_id: ocid1.subnet.oc1.iad.bbbb
        display_name: vrouters-pod3
        state: absent
        label: cloudvip_pods (pod3) on vr1
