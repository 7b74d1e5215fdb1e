---
requires_ansible: ">=2.16.0"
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
    - oci_preview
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
  filter:
    absent_nodes: &deprecated
      deprecation: {removal_version: 1.0.0, warning_text: The playbooks and roles no longer use it.}
    absent_problems: *deprecated
    agent_config: *deprecated
    belongings: *deprecated
    checks_report: *deprecated
    cluster_conflicts: *deprecated
    cluster_differences: *deprecated
    cluster_history: *deprecated
    cluster_status: *deprecated
    corosync_ids: *deprecated
    doctor_awaited: *deprecated
    drill_plan: *deprecated
    drill_result: *deprecated
    file_tree: *deprecated
    former_nodes: *deprecated
    inventory_problems: *deprecated
    is_written: *deprecated
    keepalived_first_groups: *deprecated
    keepalived_instances: *deprecated
    keepalived_own_lines: *deprecated
    oci_features: *deprecated
    oci_foreign_group: *deprecated
    oci_foreign_members: *deprecated
    oci_foreign_policy: *deprecated
    oci_foreign_references: *deprecated
    oci_foreign_routes: *deprecated
    oci_forwarding_vnics: *deprecated
    oci_is_own: *deprecated
    oci_model: *deprecated
    oci_new_addresses: *deprecated
    oci_new_vnics: *deprecated
    oci_old_rules: *deprecated
    oci_old_vnics: *deprecated
    oci_peer_rules: *deprecated
    oci_permissions: *deprecated
    oci_private_ip_requests: *deprecated
    oci_public_ip_requests: *deprecated
    oci_route_rules: *deprecated
    oci_shared_addresses: *deprecated
    oci_statements: *deprecated
    oci_unlisted_vips: *deprecated
    openstack_failures: *deprecated
    openstack_model: *deprecated
    openstack_needed: *deprecated
    openstack_old_rules: *deprecated
    openstack_requests: *deprecated
    openstack_shared_addresses: *deprecated
    openstack_unlisted_vips: *deprecated
    pacemaker_membership: *deprecated
    pacemaker_resources: *deprecated
    removal_plan: *deprecated
    rich_rules: *deprecated
    role_input_problems: *deprecated
    silent_nodes: *deprecated
    site_changes: *deprecated
    unit_problems: *deprecated
    update_order: *deprecated
    vip_disagreements: *deprecated
    vip_holders: *deprecated
    vip_model: *deprecated
    vip_problems: *deprecated
    vip_review: *deprecated
    vip_unsettled: *deprecated
    virtual_router_conflicts: *deprecated
    virtual_routers: *deprecated
  modules:
    aws_assumptions: {action_plugin: cloudvip.ha.on_controller}
    oci_assumptions: {action_plugin: cloudvip.ha.on_controller}
    oci_private_ip: {action_plugin: cloudvip.ha.on_controller}
    openstack_credential_info: {action_plugin: cloudvip.ha.on_controller}
