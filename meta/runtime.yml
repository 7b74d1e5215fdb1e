---
requires_ansible: ">=2.16.0,<2.23"
# `module_defaults` of group/cloudvip.ha.oci say once how all of them reach the cloud.
action_groups:
  aws:
    - aws_assumptions
    - aws_cluster
    - aws_instance_policy
    - aws_instance_policy_info
    - aws_security_group
    - aws_security_group_info
    - aws_vip
    - aws_vip_info
  oci:
    - oci_assumptions
    - oci_cluster
    - oci_dynamic_group
    - oci_dynamic_group_info
    - oci_network_security_group
    - oci_network_security_group_info
    - oci_policy
    - oci_policy_info
    - oci_private_ip
    - oci_private_ip_info
    - oci_public_ip
    - oci_public_ip_info
    - oci_route_rule
    - oci_route_rule_info
    - oci_vnic
    - oci_vnic_attachment
    - oci_vnic_attachment_info
  openstack:
    - openstack_address_pair
    - openstack_address_pair_info
    - openstack_cluster
    - openstack_credential_info
    - openstack_floating_ip
    - openstack_security_group
    - openstack_vip
    - openstack_vip_info
plugin_routing:
  modules:
    aws_assumptions: {action_plugin: cloudvip.ha.on_controller}
    firewalld_policies: {action_plugin: cloudvip.ha.with_firewall_trial}
    oci_assumptions: {action_plugin: cloudvip.ha.on_controller}
    oci_private_ip: {action_plugin: cloudvip.ha.on_controller}
    openstack_credential_info: {action_plugin: cloudvip.ha.on_controller}
    packet_filter: {action_plugin: cloudvip.ha.with_firewall_trial}
