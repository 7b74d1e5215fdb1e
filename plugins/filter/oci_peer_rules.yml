---
DOCUMENTATION:
  name: oci_peer_rules
  author: The cloudvip authors
  version_added: "0.1.0"
  short_description: List the security rules that let the nodes of a cluster talk to each other
  description:
    - Kept for compatibility; the roles do not use it.
    - Returns the option O(cloudvip.ha.oci_network_security_group#module:rules) for a group that contains the nodes of a cluster.
    - The rules allow the traffic of the engine, between members of the group only.
  positional: _input
  options:
    _input:
      description: The engine.
      type: str
      choices: [pacemaker, keepalived, external]
      required: true
EXAMPLES: |
  - name: Let the nodes talk to each other
    cloudvip.ha.oci_network_security_group:
      name: cloudvip-vrouters
      compartment_id: ocid1.compartment.oc1..cccc
      vcn_id: ocid1.vcn.oc1.iad.dddd
      vnic_ids: [ocid1.vnic.oc1.iad.aaaa, ocid1.vnic.oc1.iad.bbbb]
      rules: "{{ 'pacemaker' | cloudvip.ha.oci_peer_rules }}"
RETURN:
  _value:
    description: The rules.
    type: list
    elements: dict
