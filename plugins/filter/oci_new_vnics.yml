---
DOCUMENTATION:
  name: oci_new_vnics
  author: The cloudvip authors
  version_added: "0.1.0"
  short_description: List the VNICs that PODs lack
  description:
    - Kept for compatibility; the roles do not use it.
    - Returns the option O(cloudvip.ha.oci_vnic_attachment#module:attachments) for each node that has no VNIC in the subnet
      of a POD's address.
  positional: _input
  options:
    _input:
      description: The value of C(cloudvip_pods).
      type: raw
      required: true
    cluster:
      description: The name of the cluster. The names of the VNICs contain it.
      type: str
      required: true
    vnics:
      description: For each node its C(cloudvip_vnic) fact, see M(cloudvip.ha.vnic_facts).
      type: dict
      required: true
EXAMPLES: |
  - name: Attach the VNICs that are missing
    cloudvip.ha.oci_vnic_attachment:
      compartment_id: ocid1.compartment.oc1..cccc
      attachments: "{{ cloudvip_pods | cloudvip.ha.oci_new_vnics(cluster='vrouters', vnics=vnics) }}"
RETURN:
  _value:
    description: One entry per POD and node.
    type: list
    elements: dict
    sample:
      - instance_id: ocid1.instance.oc1.iad.aaaa
        subnet_id: ocid1.subnet.oc1.iad.bbbb
        display_name: vrouters-pod3
        state: present
        label: cloudvip_pods (pod3) on vr1
        vip: 10.0.0.68
