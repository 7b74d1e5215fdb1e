---
DOCUMENTATION:
  name: agent_config
  author: The cloudvip authors
  version_added: "0.1.0"
  short_description: Build the configuration of a node's mover
  description:
    - Kept for compatibility; the roles do not use it.
    - Returns the content of C(/etc/cloudvip/config.json) for one node.
    - Its C(interfaces) are the interfaces of secondary VNICs that carry a VIP and that no network manager configures. Each gets
      the lowest free routing table from 7000 to 7999, and keeps it.
    - With the engine keepalived, its C(vrrp) has the virtual router id of each group.
  positional: _input, node, vnics, private_ips, oci, predicted
  options:
    _input:
      description: The model, see P(cloudvip.ha.vip_model#filter).
      type: dict
      required: true
    node:
      description: The node's name in the model.
      type: str
      required: true
    oci:
      description:
        - The settings of the cloud, with the keys C(tenancy_id), C(instance_id), C(endpoint), C(federation_endpoint), C(ca_bundle) and
          C(metadata_url).
        - Only for Oracle Cloud.
      type: dict
    vnics:
      description: The node's VNICs, the C(vnics) of the C(cloudvip_vnic) fact, see M(cloudvip.ha.vnic_facts).
      type: list
      elements: dict
      required: true
    private_ips:
      description:
        - Needed only for a model that P(cloudvip.ha.oci_model#filter) has not completed. Maps each VIP's address to a dictionary with the
          C(id) and C(subnet_id) of its private IP.
      type: dict
    predicted:
      description: Whether private IPs may be missing, because check mode does not create them.
      type: bool
      default: false
EXAMPLES: |
  - name: Write the configuration
    ansible.builtin.copy:
      content: >-
        {{ cloudvip_model
           | cloudvip.ha.agent_config(node='vr1', vnics=ansible_facts['cloudvip_vnic'].vnics, oci=settings)
           | to_nice_json }}
      dest: /etc/cloudvip/config.json
      mode: "0640"
RETURN:
  _value:
    description: The configuration.
    type: dict
