---
# The public interface of the released versions, commits d1d1889, 766c948, 00ddd675, 41aa3d85, 9108459b, 8c6c1723, 3752d82d and 514825ec.
# An input that is `required` there may become optional, and not the reverse. NAME=VALUE is a value that an input may have. What is
# documented as internal is not promised, nor are the options of `cloudvip health` that only the agent itself passes.
variables:
  [cloudvip_absent_nodes, cloudvip_aws_ca_bundle, cloudvip_aws_config_file, cloudvip_aws_iam,
   cloudvip_aws_metadata_url, cloudvip_aws_node_endpoint, cloudvip_aws_profile,
   cloudvip_aws_route_tables, cloudvip_aws_security, cloudvip_checks, cloudvip_cloud,
   cloudvip_cluster, cloudvip_elector, cloudvip_elector_tls, cloudvip_engine, cloudvip_fence_device,
   cloudvip_fencing, cloudvip_fencing_cloud, cloudvip_fencing_tag, cloudvip_linger, cloudvip_metrics,
   cloudvip_metrics_directory, cloudvip_nodes, cloudvip_notify, cloudvip_oci_auth_type,
   cloudvip_oci_ca_bundle, cloudvip_oci_cli, cloudvip_oci_config_file, cloudvip_oci_config_profile,
   cloudvip_oci_domain, cloudvip_oci_endpoint, cloudvip_oci_identity_endpoint,
   cloudvip_oci_metadata_url, cloudvip_oci_region, cloudvip_oci_security, cloudvip_oci_timeout,
   cloudvip_oci_whole_verbs, cloudvip_openstack_access_rules, cloudvip_openstack_cloud,
   cloudvip_openstack_config_file, cloudvip_openstack_metadata_url, cloudvip_openstack_region,
   cloudvip_openstack_security, cloudvip_pods, cloudvip_profile, cloudvip_quorum_device,
   cloudvip_secure_logging, cloudvip_services, cloudvip_sync_connections, cloudvip_vips,
   cloudvip_virtual_router_ids, cloudvip_aws_disposable_instance_store, cloudvip_former_nodes,
   cloudvip_forwarding, cloudvip_oci_iam, cloudvip_command, cloudvip_command_node_id,
   cloudvip_command_packages, cloudvip_command_rate_limit, cloudvip_command_secrets,
   cloudvip_command_timeout, cloudvip_failback_delay, cloudvip_generated_pods,
   cloudvip_generated_vips, cloudvip_give_way]
playbooks:
  [site.yml, playbooks/doctor.yml, playbooks/drill.yml, playbooks/fence_agent.yml,
   playbooks/history.yml, playbooks/move.yml, playbooks/remove_node.yml, playbooks/site.yml,
   playbooks/status.yml, playbooks/teardown.yml, playbooks/update.yml, playbooks/vips.yml,
   playbooks/maintenance.yml, playbooks/report.yml, playbooks/files/hetzner-floating-ip]
# The extra variables (-e) of each playbook.
extra_variables:
  drill.yml:
    [drill_connections, drill_flows, drill_group, drill_kind, drill_port, drill_prober, drill_report,
     drill_server, drill_interface]
  move.yml: [move_force, move_group, move_to]
  remove_node.yml: [cloudvip_removed_node]
  teardown.yml: [cloudvip_teardown]
  maintenance.yml: [maintenance_node, maintenance_reason, maintenance_state]
  report.yml: [report_file, report_keep_addresses]
  site.yml: [cloudvip_break_lock]
plugins: [callback/summary.py, lookup/template.py]
roles:
  aws:
    main:
      optional:
        [aws_model, aws_nodes, aws_absent_nodes, aws_profile, aws_config_file, aws_ca_bundle,
         aws_timeout, aws_route_tables, aws_security, aws_iam, aws_former_nodes,
         aws_disposable_instance_store, aws_node_endpoint]
    references:
      optional:
        [aws_nodes, aws_absent_nodes, aws_model, aws_former_nodes, aws_profile, aws_config_file,
         aws_ca_bundle, aws_timeout, aws_route_tables, aws_security, aws_iam,
         aws_disposable_instance_store, aws_node_endpoint]
    absent:
      optional:
        [aws_model, aws_nodes, aws_absent_nodes, aws_profile, aws_config_file, aws_ca_bundle,
         aws_timeout, aws_route_tables, aws_former_nodes, aws_security, aws_iam,
         aws_disposable_instance_store, aws_node_endpoint]
    permissions:
      optional: [aws_iam]
    remove:
      optional:
        [aws_model, aws_nodes, aws_absent_nodes, aws_profile, aws_config_file, aws_ca_bundle,
         aws_timeout, aws_security, aws_iam, aws_former_nodes, aws_route_tables,
         aws_disposable_instance_store, aws_node_endpoint]
    assumptions:
      required: [aws_free_address]
      optional: [aws_nodes, aws_absent_nodes, aws_profile, aws_config_file, aws_ca_bundle, aws_timeout]
    members:
      optional:
        [aws_model, aws_nodes, aws_absent_nodes, aws_former_nodes, aws_profile, aws_config_file,
         aws_ca_bundle, aws_timeout, aws_route_tables, aws_security, aws_iam,
         aws_disposable_instance_store, aws_node_endpoint]
    removable:
      optional:
        [aws_model, aws_nodes, aws_absent_nodes, aws_former_nodes, aws_profile, aws_config_file,
         aws_ca_bundle, aws_timeout, aws_route_tables, aws_security, aws_iam,
         aws_disposable_instance_store, aws_node_endpoint]
    examine:
      optional:
        [aws_model, aws_nodes, aws_absent_nodes, aws_former_nodes, aws_profile, aws_config_file,
         aws_ca_bundle, aws_timeout, aws_route_tables, aws_security, aws_iam,
         aws_disposable_instance_store, aws_node_endpoint]
  existing_pacemaker:
    main:
      optional: [existing_pacemaker_model]
    vips: {}
    preflight: {}
  external:
    main:
      optional: [external_model]
    vips: {}
  firewall:
    main:
      optional:
        [firewall_model, firewall_provider, firewall_provider=auto, firewall_provider=firewalld,
         firewall_provider=nftables, firewall_provider=iptables, firewall_provider=none, firewall_pcs,
         firewall_provider=ufw, firewall_keep_open]
    close:
      optional:
        [firewall_model, firewall_provider, firewall_provider=auto, firewall_provider=firewalld,
         firewall_provider=nftables, firewall_provider=iptables, firewall_provider=none, firewall_pcs,
         firewall_provider=ufw, firewall_keep_open]
    remove: {}
  keepalived:
    main:
      optional:
        [keepalived_model, keepalived_nodes, keepalived_absent_nodes, keepalived_profile,
         keepalived_profile=fast, keepalived_profile=balanced, keepalived_profile=tolerant,
         keepalived_advert_int, keepalived_down_timer_adverts, keepalived_startup_delay,
         keepalived_preempt_delay]
    vips:
      optional:
        [keepalived_model, keepalived_nodes, keepalived_absent_nodes, keepalived_profile,
         keepalived_profile=fast, keepalived_profile=balanced, keepalived_profile=tolerant,
         keepalived_advert_int, keepalived_down_timer_adverts, keepalived_startup_delay,
         keepalived_preempt_delay]
    preflight:
      optional: [keepalived_nodes, keepalived_absent_nodes]
    retire: {}
    remove: {}
  node:
    preflight:
      optional:
        [node_cluster, node_nodes, node_absent_nodes, node_vips, node_pods, node_engine, node_cloud,
         node_profile, node_fencing, node_fencing_cloud, node_fencing_tag, node_quorum_device,
         node_elector, node_checks, node_notify, node_services, node_virtual_router_ids,
         node_metadata_url, node_openstack_metadata_url, node_linger, node_sync_connections,
         node_fence_device, node_elector_tls, node_forwarding, node_command, node_command_secrets,
         node_command_node_id, node_command_packages, node_command_timeout, node_command_rate_limit,
         node_give_way, node_failback_delay, node_generated_vips, node_generated_pods]
    fit:
      optional:
        [node_cluster, node_nodes, node_absent_nodes, node_vips, node_pods, node_engine, node_cloud,
         node_profile, node_fencing, node_fencing_cloud, node_fencing_tag, node_quorum_device,
         node_elector, node_checks, node_notify, node_services, node_virtual_router_ids,
         node_leaving_node, node_linger, node_sync_connections, node_fence_device, node_elector_tls,
         node_forwarding, node_command, node_command_secrets, node_command_node_id,
         node_command_packages, node_command_timeout, node_command_rate_limit, node_give_way,
         node_failback_delay, node_generated_vips, node_generated_pods]
    only_vips:
      optional: [node_cluster, node_nodes, node_absent_nodes]
    model:
      optional:
        [node_cluster, node_nodes, node_absent_nodes, node_vips, node_pods, node_engine, node_cloud,
         node_profile, node_fencing, node_fencing_cloud, node_fencing_tag, node_quorum_device,
         node_elector, node_checks, node_notify, node_services, node_virtual_router_ids, node_linger,
         node_sync_connections, node_fence_device, node_elector_tls, node_forwarding, node_command,
         node_command_secrets, node_command_node_id, node_command_packages, node_command_timeout,
         node_command_rate_limit, node_give_way, node_failback_delay, node_generated_vips,
         node_generated_pods]
    neighbours:
      optional: [node_nodes, node_absent_nodes, node_model]
    forwarding:
      optional: [node_model, node_keep_settings]
    main:
      optional: [node_model, node_packages, node_time_sync, node_keep_settings]
    without_vips:
      optional: [node_nodes, node_absent_nodes]
    remove: {}
    running:
      optional:
        [node_engine, node_cloud, node_profile, node_linger, node_sync_connections, node_forwarding,
         node_pods, node_fencing, node_fence_device, node_fencing_cloud, node_fencing_tag,
         node_quorum_device, node_elector, node_elector_tls, node_checks, node_notify, node_services,
         node_virtual_router_ids, node_cluster, node_nodes, node_absent_nodes, node_vips,
         node_command, node_command_secrets, node_command_node_id, node_command_packages,
         node_command_timeout, node_command_rate_limit, node_give_way, node_failback_delay,
         node_generated_vips, node_generated_pods]
    prune:
      optional: [node_model, node_keep_settings]
  oci:
    main:
      optional:
        [oci_model, oci_nodes, oci_absent_nodes, oci_config_file, oci_config_profile, oci_auth_type,
         oci_region, oci_endpoint, oci_identity_endpoint, oci_ca_bundle, oci_tenancy_id,
         oci_compartment_id, oci_instance_ids, oci_cluster, oci_dynamic_group, oci_timeout, oci_domain,
         oci_security, oci_network_security_group, oci_engine, oci_engine=pacemaker,
         oci_engine=keepalived, oci_engine=external, oci_policy, oci_whole_verbs, oci_former_nodes,
         oci_iam, oci_engine=existing_pacemaker]
    references:
      optional:
        [oci_model, oci_nodes, oci_absent_nodes, oci_config_file, oci_config_profile, oci_auth_type,
         oci_region, oci_endpoint, oci_identity_endpoint, oci_ca_bundle, oci_timeout, oci_compartment_id,
         oci_former_nodes, oci_tenancy_id, oci_instance_ids, oci_cluster, oci_dynamic_group, oci_domain,
         oci_security, oci_network_security_group, oci_engine, oci_engine=pacemaker,
         oci_engine=keepalived, oci_engine=external, oci_policy, oci_iam, oci_whole_verbs,
         oci_engine=existing_pacemaker]
    absent:
      optional:
        [oci_model, oci_nodes, oci_absent_nodes, oci_config_file, oci_config_profile, oci_auth_type,
         oci_region, oci_endpoint, oci_identity_endpoint, oci_ca_bundle, oci_timeout, oci_compartment_id,
         oci_network_security_group, oci_engine, oci_engine=pacemaker, oci_engine=keepalived,
         oci_engine=external, oci_former_nodes, oci_tenancy_id, oci_instance_ids, oci_cluster,
         oci_dynamic_group, oci_domain, oci_security, oci_policy, oci_iam, oci_whole_verbs,
         oci_engine=existing_pacemaker]
    pods:
      optional:
        [oci_config_file, oci_config_profile, oci_auth_type, oci_region, oci_endpoint,
         oci_identity_endpoint, oci_ca_bundle, oci_timeout, oci_nodes, oci_absent_nodes, oci_pods,
         oci_cluster, oci_compartment_id, oci_metadata_url, oci_generated_pods]
    permissions:
      optional:
        [oci_config_file, oci_config_profile, oci_auth_type, oci_region, oci_endpoint,
         oci_identity_endpoint, oci_ca_bundle, oci_timeout, oci_nodes, oci_absent_nodes, oci_tenancy_id,
         oci_compartment_id, oci_cluster, oci_dynamic_group, oci_domain, oci_iam]
    assumptions:
      required: [oci_free_address]
      optional:
        [oci_config_file, oci_config_profile, oci_auth_type, oci_region, oci_endpoint,
         oci_identity_endpoint, oci_ca_bundle, oci_timeout, oci_nodes]
    removable:
      optional:
        [oci_absent_nodes, oci_model, oci_nodes, oci_timeout, oci_former_nodes, oci_config_file,
         oci_config_profile, oci_auth_type, oci_region, oci_endpoint, oci_identity_endpoint,
         oci_ca_bundle, oci_tenancy_id, oci_compartment_id, oci_instance_ids, oci_cluster,
         oci_dynamic_group, oci_domain, oci_security, oci_network_security_group, oci_engine,
         oci_engine=pacemaker, oci_engine=keepalived, oci_engine=external, oci_policy, oci_iam,
         oci_whole_verbs, oci_engine=existing_pacemaker]
    remove:
      optional:
        [oci_absent_nodes, oci_cluster, oci_compartment_id, oci_dynamic_group, oci_engine,
         oci_engine=pacemaker, oci_engine=keepalived, oci_engine=external, oci_model,
         oci_network_security_group, oci_nodes, oci_policy, oci_tenancy_id, oci_timeout,
         oci_former_nodes, oci_config_file, oci_config_profile, oci_auth_type, oci_region, oci_endpoint,
         oci_identity_endpoint, oci_ca_bundle, oci_instance_ids, oci_domain, oci_security, oci_iam,
         oci_whole_verbs, oci_engine=existing_pacemaker]
    members:
      optional:
        [oci_model, oci_nodes, oci_absent_nodes, oci_former_nodes, oci_config_file, oci_config_profile,
         oci_auth_type, oci_region, oci_endpoint, oci_identity_endpoint, oci_ca_bundle, oci_tenancy_id,
         oci_compartment_id, oci_instance_ids, oci_cluster, oci_dynamic_group, oci_timeout, oci_domain,
         oci_security, oci_network_security_group, oci_engine, oci_engine=pacemaker,
         oci_engine=keepalived, oci_engine=external, oci_policy, oci_iam, oci_whole_verbs,
         oci_engine=existing_pacemaker]
    examine:
      optional:
        [oci_model, oci_nodes, oci_absent_nodes, oci_former_nodes, oci_config_file, oci_config_profile,
         oci_auth_type, oci_region, oci_endpoint, oci_identity_endpoint, oci_ca_bundle, oci_tenancy_id,
         oci_compartment_id, oci_instance_ids, oci_cluster, oci_dynamic_group, oci_timeout, oci_domain,
         oci_security, oci_network_security_group, oci_engine, oci_engine=pacemaker,
         oci_engine=keepalived, oci_engine=external, oci_policy, oci_iam, oci_whole_verbs,
         oci_engine=existing_pacemaker]
  oci_cli:
    main:
      optional:
        [oci_cli_state, oci_cli_state=present, oci_cli_state=absent, oci_cli_index_url,
         oci_cli_secure_logging, oci_cli_wheel_dir, oci_cli_python, oci_cli_endpoint,
         oci_cli_federation_endpoint, oci_cli_ca_bundle, oci_cli_metadata_url, oci_cli_vnic_id]
  openstack:
    main:
      optional:
        [openstack_model, openstack_nodes, openstack_absent_nodes, openstack_cluster, openstack_cloud,
         openstack_config_file, openstack_region, openstack_timeout, openstack_security,
         openstack_security_group, openstack_fencing_cloud, openstack_secure_logging,
         openstack_external_network, openstack_access_rules, openstack_former_nodes]
    references:
      optional:
        [openstack_model, openstack_nodes, openstack_absent_nodes, openstack_cluster, openstack_cloud,
         openstack_config_file, openstack_region, openstack_timeout, openstack_external_network,
         openstack_former_nodes, openstack_security, openstack_security_group]
    absent:
      optional:
        [openstack_model, openstack_nodes, openstack_absent_nodes, openstack_cluster, openstack_cloud,
         openstack_config_file, openstack_region, openstack_timeout, openstack_security_group,
         openstack_former_nodes, openstack_security, openstack_external_network]
    permissions:
      optional:
        [openstack_nodes, openstack_absent_nodes, openstack_cluster, openstack_vips, openstack_engine,
         openstack_cloud, openstack_config_file, openstack_region, openstack_timeout,
         openstack_security, openstack_security_group]
    remove:
      optional:
        [openstack_absent_nodes, openstack_cluster, openstack_model, openstack_nodes,
         openstack_security_group, openstack_timeout, openstack_former_nodes, openstack_cloud,
         openstack_config_file, openstack_region, openstack_security, openstack_external_network]
    removable:
      optional:
        [openstack_model, openstack_nodes, openstack_absent_nodes, openstack_former_nodes,
         openstack_cluster, openstack_cloud, openstack_config_file, openstack_region, openstack_timeout,
         openstack_security, openstack_security_group, openstack_external_network]
    members:
      optional:
        [openstack_model, openstack_nodes, openstack_absent_nodes, openstack_former_nodes,
         openstack_cluster, openstack_cloud, openstack_config_file, openstack_region, openstack_timeout,
         openstack_security, openstack_security_group, openstack_external_network]
    examine:
      optional:
        [openstack_model, openstack_nodes, openstack_absent_nodes, openstack_former_nodes,
         openstack_cluster, openstack_cloud, openstack_config_file, openstack_region, openstack_timeout,
         openstack_security, openstack_security_group, openstack_external_network]
  pacemaker:
    preflight:
      optional:
        [pacemaker_model, pacemaker_absent_nodes, pacemaker_leaving_node, pacemaker_shell,
         pacemaker_shell=pcs, pacemaker_shell=crmsh, pacemaker_pcs_password, pacemaker_quorum_address]
    main:
      optional:
        [pacemaker_model, pacemaker_nodes, pacemaker_absent_nodes, pacemaker_revisions,
         pacemaker_profile, pacemaker_profile=fast, pacemaker_profile=balanced,
         pacemaker_profile=tolerant, pacemaker_fencing, pacemaker_fencing=none, pacemaker_fencing=oci,
         pacemaker_fencing=openstack, pacemaker_dc_deadtime, pacemaker_properties,
         pacemaker_resource_defaults, pacemaker_wait_timeout, pacemaker_shell, pacemaker_shell=pcs,
         pacemaker_shell=crmsh, pacemaker_pcs_password, pacemaker_quorum_address, pacemaker_token,
         pacemaker_consensus, pacemaker_secure_logging, pacemaker_fencing=aws,
         pacemaker_fencing=devices]
    vips:
      optional:
        [pacemaker_model, pacemaker_nodes, pacemaker_absent_nodes, pacemaker_revisions,
         pacemaker_profile, pacemaker_profile=fast, pacemaker_profile=balanced,
         pacemaker_profile=tolerant, pacemaker_fencing, pacemaker_fencing=none, pacemaker_fencing=oci,
         pacemaker_fencing=openstack, pacemaker_dc_deadtime, pacemaker_properties,
         pacemaker_resource_defaults, pacemaker_wait_timeout, pacemaker_fencing=aws,
         pacemaker_fencing=devices, pacemaker_token]
    retire:
      optional:
        [pacemaker_model, pacemaker_absent_nodes, pacemaker_shell, pacemaker_shell=pcs,
         pacemaker_shell=crmsh, pacemaker_pcs_password]
    remove:
      optional:
        [pacemaker_model, pacemaker_absent_nodes, pacemaker_shell, pacemaker_shell=pcs,
         pacemaker_shell=crmsh, pacemaker_pcs_password]
    rejoin: {}
    devices:
      optional: [pacemaker_model, pacemaker_absent_nodes]
    leave:
      optional: [pacemaker_model]
    forget:
      optional:
        [pacemaker_model, pacemaker_leaving_node, pacemaker_absent_nodes, pacemaker_nodes,
         pacemaker_profile, pacemaker_profile=fast, pacemaker_profile=balanced,
         pacemaker_profile=tolerant, pacemaker_token, pacemaker_consensus, pacemaker_quorum_address]
  router:
    main:
      optional: [router_model]
    remove: {}
    close: {}
    prepare:
      optional: [router_model]
  vip_agent:
    main:
      optional:
        [vip_agent_model, vip_agent_node, vip_agent_vnic, vip_agent_oci_endpoint,
         vip_agent_oci_federation_endpoint, vip_agent_oci_notification_endpoint,
         vip_agent_oci_ca_bundle, vip_agent_oci_metadata_url, vip_agent_python, vip_agent_metrics,
         vip_agent_metrics_directory, vip_agent_notify, vip_agent_fencing_credential,
         vip_agent_secure_logging, vip_agent_private_ips, vip_agent_absent_nodes,
         vip_agent_prove_timeout, vip_agent_command, vip_agent_command_secrets]
    vips:
      optional:
        [vip_agent_model, vip_agent_node, vip_agent_vnic, vip_agent_oci_endpoint,
         vip_agent_oci_federation_endpoint, vip_agent_oci_notification_endpoint,
         vip_agent_oci_ca_bundle, vip_agent_oci_metadata_url, vip_agent_notify,
         vip_agent_fencing_credential, vip_agent_secure_logging, vip_agent_private_ips,
         vip_agent_absent_nodes, vip_agent_prove_timeout, vip_agent_python, vip_agent_metrics,
         vip_agent_metrics_directory, vip_agent_command, vip_agent_command_secrets]
    fence:
      optional: [vip_agent_python]
    try:
      optional: [vip_agent_model, vip_agent_node, vip_agent_vnic]
    examine:
      optional: [vip_agent_prove_timeout, vip_agent_examine_cluster]
    prove:
      optional: [vip_agent_missing_permissions]
    adopt: {}
    verify:
      optional:
        [vip_agent_model, vip_agent_node, vip_agent_vnic, vip_agent_oci_endpoint,
         vip_agent_oci_federation_endpoint, vip_agent_oci_ca_bundle, vip_agent_oci_metadata_url,
         vip_agent_private_ips, vip_agent_verify_timeout]
    remove:
      optional:
        [vip_agent_metrics_directory, vip_agent_model, vip_agent_node, vip_agent_oci_ca_bundle,
         vip_agent_oci_endpoint, vip_agent_oci_federation_endpoint, vip_agent_oci_metadata_url,
         vip_agent_private_ips, vip_agent_vnic]
    networks:
      optional: [vip_agent_model, vip_agent_vnic]
    config:
      optional:
        [vip_agent_model, vip_agent_node, vip_agent_absent_nodes, vip_agent_prove_timeout,
         vip_agent_python, vip_agent_metrics, vip_agent_metrics_directory, vip_agent_vnic,
         vip_agent_oci_endpoint, vip_agent_oci_federation_endpoint,
         vip_agent_oci_notification_endpoint, vip_agent_oci_ca_bundle, vip_agent_oci_metadata_url,
         vip_agent_notify, vip_agent_command, vip_agent_command_secrets, vip_agent_fencing_credential,
         vip_agent_secure_logging, vip_agent_private_ips]
modules:
  aws_assumptions:
    required: [address, interfaces]
    optional: [profile, config_file, ca_bundle, region, timeout]
    returns: [facts, move_ms]
  aws_instance_policy:
    required: [cluster, name, instances]
    optional:
      [profile, config_file, ca_bundle, region, timeout, purge, state, state=present, state=absent,
       statements, stoppable]
    returns: [roles, leftovers]
  aws_instance_policy_info:
    required: [name, instances]
    optional: [profile, config_file, ca_bundle, region, timeout]
    returns: [profiles, policies]
  aws_security_group:
    required: [cluster, name, interfaces, rules.direction, rules.protocol, rules.peer]
    optional:
      [profile, config_file, ca_bundle, region, timeout, purge, state, state=present, state=absent,
       rules, rules.direction=ingress, rules.direction=egress, rules.ports, rules.description]
    returns: [security_group, leftovers]
  aws_security_group_info:
    required: [name, interfaces]
    optional: [profile, config_file, ca_bundle, region, timeout]
    returns: [security_group]
  aws_vip:
    required: [cluster, interfaces, vips.address, vips.routes.table, vips.routes.destination]
    optional:
      [profile, config_file, ca_bundle, region, timeout, purge, state, state=present, state=absent,
       route_tables, forwarding, vips, vips.interfaces, vips.group, vips.display_name, vips.tags,
       vips.public_ip, vips.routes, vips.state, vips.state=present, vips.state=absent, vips.label]
    returns: [vips, existing, ranges, unlisted, leftovers]
  aws_vip_info:
    required: [cluster, interfaces]
    optional: [profile, config_file, ca_bundle, region, timeout]
    returns: [vips]
  ec2_facts:
    optional: [metadata_url]
    returns: [ansible_facts]
  files:
    required: [files, files.path, files.content, programs.path, programs.sources, programs.python]
    optional: [files.mode, programs, programs.uncompiled, exact, absent, record, files.hidden_keys]
    returns: [files]
  firewalld_policies:
    required: [policies]
    optional: [interfaces, unload, former_interfaces]
    returns: [commands, left, closed_zones]
  keepalived_features:
    required: [keywords]
    returns: [version, keywords]
  neighbour_info:
    required: [addresses]
    optional: [expected, seconds, interfaces]
    returns: [strangers]
  node_info:
    optional: [package_manager, units, files, settings, checksums, unwanted, programs, users, roles]
    returns:
      [packages, lists_age, started, stopped, states, files, in_force, has_apt, file_states, checksums,
       leftovers, programs, missing_users, converged]
  oci_assumptions:
    required: [vnic_ids, address]
    optional:
      [config_file_location, config_profile_name, auth_type, auth_type=api_key,
       auth_type=instance_principal, auth_type=security_token, region, endpoint, identity_endpoint,
       ca_bundle, timeout, auth_type=instance_obo_user]
    returns: [facts, move_ms]
  oci_dynamic_group:
    required: [name, member_tag.namespace, member_tag.key, member_tag.value]
    optional:
      [config_file_location, config_profile_name, auth_type, auth_type=api_key,
       auth_type=instance_principal, auth_type=security_token, region, endpoint, identity_endpoint,
       ca_bundle, timeout, state, state=present, state=absent, instance_ids, member_compartment_id,
       member_tag, matching_rule, description, compartment_id, domain, auth_type=instance_obo_user]
    returns:
      [dynamic_group, dynamic_group.id, dynamic_group.name, dynamic_group.description,
       dynamic_group.matching_rule, dynamic_group.domain]
  oci_dynamic_group_info:
    optional:
      [config_file_location, config_profile_name, auth_type, auth_type=api_key,
       auth_type=instance_principal, auth_type=security_token, region, endpoint, identity_endpoint,
       ca_bundle, timeout, name, compartment_id, domain, auth_type=instance_obo_user]
    returns:
      [dynamic_groups, dynamic_groups.id, dynamic_groups.name, dynamic_groups.description,
       dynamic_groups.matching_rule, dynamic_groups.domain]
  oci_network_security_group:
    required: [name, compartment_id, rules.direction, rules.protocol, rules.peer]
    optional:
      [config_file_location, config_profile_name, auth_type, auth_type=api_key,
       auth_type=instance_principal, auth_type=security_token, region, endpoint, identity_endpoint,
       ca_bundle, timeout, vcn_id, subnet_id, state, state=present, state=absent, rules,
       rules.direction=ingress, rules.direction=egress, rules.ports, rules.description, rules.state,
       rules.state=present, rules.state=absent, purge_rules, vnic_ids, auth_type=instance_obo_user]
    returns:
      [network_security_group, network_security_group.id, network_security_group.name,
       network_security_group.vcn_id, network_security_group.rules, network_security_group.vnic_ids]
  oci_network_security_group_info:
    required: [compartment_id]
    optional:
      [config_file_location, config_profile_name, auth_type, auth_type=api_key,
       auth_type=instance_principal, auth_type=security_token, region, endpoint, identity_endpoint,
       ca_bundle, timeout, vcn_id, subnet_id, name, auth_type=instance_obo_user]
    returns:
      [network_security_groups, network_security_groups.id, network_security_groups.name,
       network_security_groups.vcn_id, network_security_groups.rules, network_security_groups.vnic_ids]
  oci_policy:
    required: [name, compartment_id]
    optional:
      [config_file_location, config_profile_name, auth_type, auth_type=api_key,
       auth_type=instance_principal, auth_type=security_token, region, endpoint, identity_endpoint,
       ca_bundle, timeout, state, state=present, state=absent, statements, description,
       auth_type=instance_obo_user]
    returns: [policy, policy.id, policy.name, policy.description, policy.statements]
  oci_policy_info:
    required: [compartment_id]
    optional:
      [config_file_location, config_profile_name, auth_type, auth_type=api_key,
       auth_type=instance_principal, auth_type=security_token, region, endpoint, identity_endpoint,
       ca_bundle, timeout, name, needed_permissions, dynamic_group_id, dynamic_group_name,
       auth_type=instance_obo_user]
    returns:
      [policies, policies.id, policies.name, policies.description, policies.statements,
       missing_permissions]
  oci_preview:
    required: [modules]
    optional:
      [config_file_location, config_profile_name, auth_type, auth_type=api_key,
       auth_type=instance_principal, auth_type=security_token, region, endpoint, identity_endpoint,
       ca_bundle, timeout, auth_type=instance_obo_user]
    returns: [previews]
  oci_private_ip:
    required: [private_ips, private_ips.address]
    optional:
      [config_file_location, config_profile_name, auth_type, auth_type=api_key,
       auth_type=instance_principal, auth_type=security_token, region, endpoint, identity_endpoint,
       ca_bundle, timeout, cluster, private_ips.vnic_ids, private_ips.subnet_id, private_ips.state,
       private_ips.state=present, private_ips.state=absent, private_ips.vnic_id,
       private_ips.allow_reassociation, private_ips.delete_in_use, private_ips.display_name,
       private_ips.tags, private_ips.label, auth_type=instance_obo_user, private_ips.defined_tags]
    returns:
      [private_ips, private_ips.id, private_ips.subnet_id, private_ips.compartment_id,
       private_ips.vnic_id, private_ips.is_primary, private_ips.lifetime, private_ips.display_name,
       private_ips.tags, unlisted]
  oci_private_ip_info:
    optional:
      [config_file_location, config_profile_name, auth_type, auth_type=api_key,
       auth_type=instance_principal, auth_type=security_token, region, endpoint, identity_endpoint,
       ca_bundle, timeout, subnet_id, vnic_ids, unassigned, addresses, references,
       auth_type=instance_obo_user]
    returns:
      [private_ips, private_ips.id, private_ips.subnet_id, private_ips.compartment_id,
       private_ips.vnic_id, private_ips.is_primary, private_ips.lifetime, private_ips.display_name,
       private_ips.tags, private_ips.references, private_ips.references.id, private_ips.references.name,
       private_ips.references.text]
  oci_public_ip:
    required: [compartment_id, public_ips, public_ips.display_name]
    optional:
      [config_file_location, config_profile_name, auth_type, auth_type=api_key,
       auth_type=instance_principal, auth_type=security_token, region, endpoint, identity_endpoint,
       ca_bundle, timeout, public_ips.private_ip_id, public_ips.state, public_ips.state=present,
       public_ips.state=absent, public_ips.subnet_id, public_ips.tags, public_ips.label,
       auth_type=instance_obo_user]
    returns:
      [public_ips, public_ips.id, public_ips.address, public_ips.private_ip_id, public_ips.display_name,
       public_ips.tags]
  oci_public_ip_info:
    optional:
      [config_file_location, config_profile_name, auth_type, auth_type=api_key,
       auth_type=instance_principal, auth_type=security_token, region, endpoint, identity_endpoint,
       ca_bundle, timeout, compartment_id, private_ip_ids, auth_type=instance_obo_user]
    returns:
      [public_ips, public_ips.id, public_ips.address, public_ips.private_ip_id, public_ips.display_name,
       public_ips.tags]
  oci_route_rule:
    required: [route_table_id, rules, rules.destination]
    optional:
      [config_file_location, config_profile_name, auth_type, auth_type=api_key,
       auth_type=instance_principal, auth_type=security_token, region, endpoint, identity_endpoint,
       ca_bundle, timeout, rules.private_ip_id, rules.description, rules.state, rules.state=present,
       rules.state=absent, auth_type=instance_obo_user]
    returns: [rules, rules.private_ip_id, rules.description]
  oci_route_rule_info:
    required: [route_table_id]
    optional:
      [config_file_location, config_profile_name, auth_type, auth_type=api_key,
       auth_type=instance_principal, auth_type=security_token, region, endpoint, identity_endpoint,
       ca_bundle, timeout, auth_type=instance_obo_user]
    returns:
      [rules, rules.destination, rules.destination_type, rules.network_entity_id, rules.description,
       rules.route_type]
  oci_vnic:
    required: [vnic_ids, skip_source_dest_check]
    optional:
      [config_file_location, config_profile_name, auth_type, auth_type=api_key,
       auth_type=instance_principal, auth_type=security_token, region, endpoint, identity_endpoint,
       ca_bundle, timeout, auth_type=instance_obo_user]
    returns: [vnics, vnics.subnet_id, vnics.skip_source_dest_check]
  oci_vnic_attachment:
    required:
      [compartment_id, attachments, attachments.instance_id, attachments.subnet_id,
       attachments.display_name]
    optional:
      [config_file_location, config_profile_name, auth_type, auth_type=api_key,
       auth_type=instance_principal, auth_type=security_token, region, endpoint, identity_endpoint,
       ca_bundle, timeout, attachments.private_ip, attachments.nsg_ids,
       attachments.skip_source_dest_check, attachments.state, attachments.state=present,
       attachments.state=absent, attachments.label, attachments.vip, auth_type=instance_obo_user,
       cluster]
    returns:
      [vnics, vnics.instance_id, vnics.subnet_id, vnics.subnet_cidr, vnics.vnic_id, vnics.display_name,
       vnics.mac_address, vnics.private_ip]
  oci_vnic_attachment_info:
    required: [compartment_id, instance_ids]
    optional:
      [config_file_location, config_profile_name, auth_type, auth_type=api_key,
       auth_type=instance_principal, auth_type=security_token, region, endpoint, identity_endpoint,
       ca_bundle, timeout, auth_type=instance_obo_user]
    returns:
      [vnics, vnics.subnet_id, vnics.subnet_cidr, vnics.vnic_id, vnics.display_name, vnics.mac_address,
       vnics.private_ip, vnics.is_primary]
  openstack_address_pair:
    required: [pairs, pairs.address, pairs.ports, pairs.ports.address]
    optional:
      [cloud, config_file, region_name, timeout, pairs.ports.instance_id, pairs.ports.mac_address,
       pairs.state, pairs.state=present, pairs.state=absent, pairs.label]
    returns:
      [ports, ports.instance_id, ports.addresses, ports.network_id, ports.port_security, ports.pairs,
       ports.added, ports.removed, notices]
  openstack_address_pair_info:
    required: [ports, ports.address]
    optional: [cloud, config_file, region_name, timeout, ports.instance_id, ports.mac_address]
    returns:
      [ports, ports.instance_id, ports.addresses, ports.network_id, ports.port_security, ports.pairs]
  openstack_credential_info:
    required: [servers]
    optional: [cloud, config_file, region_name, timeout, require_access_rules]
    returns:
      [credential, credential.auth_url, credential.endpoint, credential.id, credential.secret,
       credential.ca, problems]
  openstack_floating_ip:
    required: [cluster, ports.address, floating_ips, floating_ips.name]
    optional:
      [cloud, config_file, region_name, timeout, network, ports, ports.instance_id, ports.mac_address,
       floating_ips.address, floating_ips.port_id, floating_ips.subnet_id, floating_ips.state,
       floating_ips.state=present, floating_ips.state=absent, floating_ips.label]
    returns:
      [floating_ips, floating_ips.id, floating_ips.address, floating_ips.port_id,
       floating_ips.network_id, floating_ips.tags]
  openstack_security_group:
    required: [name, cluster, rules.direction, rules.protocol, rules.peer, ports.address]
    optional:
      [cloud, config_file, region_name, timeout, state, state=present, state=absent, rules,
       rules.direction=ingress, rules.direction=egress, rules.ports, rules.description, rules.state,
       rules.state=present, rules.state=absent, purge_rules, ports, ports.instance_id,
       ports.mac_address]
    returns:
      [security_group, security_group.id, security_group.name, security_group.rules,
       security_group.port_ids, joined, joined.instance_id, joined.addresses]
  openstack_vip:
    required: [cluster, vips, vips.address, vips.ports.address, vips.name]
    optional:
      [cloud, config_file, region_name, timeout, vips.ports, vips.ports.instance_id,
       vips.ports.mac_address, vips.display_name, vips.tags, vips.state, vips.state=present,
       vips.state=absent, vips.label]
    returns:
      [vips, vips.id, vips.name, vips.display_name, vips.network_id, vips.subnet_id, vips.cidr,
       vips.project_id, vips.tags, unlisted]
  openstack_vip_info:
    required: [cluster]
    optional: [cloud, config_file, region_name, timeout]
    returns:
      [vips, vips.id, vips.name, vips.display_name, vips.network_id, vips.subnet_id, vips.cidr,
       vips.project_id, vips.tags, vips.floating_ip]
  pacemaker_cib:
    required:
      [resources.id, resources.operations.name, locations.id, groups.id, groups.members, colocations.id,
       colocations.resource, colocations.with_resource, orders.id, orders.first, orders.then, alerts.id,
       alerts.path, alerts.events, last_choices.id, last_choices.resource, last_choices.attribute,
       last_choices.score]
    optional:
      [properties, resource_defaults, resources, resources.state, resources.state=present,
       resources.state=absent, resources.agent, resources.params, resources.meta, resources.operations,
       resources.operations.interval, resources.operations.attributes, resources.operations.params,
       locations, locations.state, locations.state=present, locations.state=absent, locations.resource,
       locations.node, locations.score, groups, colocations, orders, alerts, alerts.events=nodes,
       alerts.events=fencing, alerts.events=resources, purge_prefix, purge_agent, nodes, purge_nodes,
       end_maintenance, wait_timeout, patience, protected_agent, last_choices, running]
    returns: [awaited, departed, interrupted, patch, harmful]
  pacemaker_info:
    optional: [corosync, cib]
    returns:
      [key, conf, running, services, resources, resources.id, resources.agent, references, references.id,
       references.resources, maintenance, quorum, new_key, was_stopped, resources.group,
       resources.revision]
  packet_filter:
    required: [services.protocol, ports.address, ports.protocol, ports.ports, ports.source]
    optional:
      [provider, provider=auto, provider=iptables, provider=nftables, peers, services,
       services.protocol=tcp, services.protocol=udp, services.protocol=vrrp, services.ports, forward,
       state, state=present, state=absent, provider=ufw, interfaces, ports, ports.protocol=tcp,
       ports.protocol=udp]
    returns: [provider, has_ufw]
  probe:
    required: [addresses, token]
    optional: [file, listen, dry_run]
    returns: [seen, outages, ended, resolution, program]
  vnic_facts:
    optional: [cloud, cloud=oci, cloud=openstack, cloud=none, metadata_url, timeout, retries]
    returns:
      [ansible_facts, ansible_facts.cloudvip_vnic, ansible_facts.cloudvip_vnic.instance_id,
       ansible_facts.cloudvip_vnic.tenancy_id, ansible_facts.cloudvip_vnic.compartment_id,
       ansible_facts.cloudvip_vnic.region, ansible_facts.cloudvip_vnic.realm_domain,
       ansible_facts.cloudvip_vnic.availability_domain, ansible_facts.cloudvip_vnic.network_managers,
       ansible_facts.cloudvip_vnic.health_checks, ansible_facts.cloudvip_vnic.site,
       ansible_facts.cloudvip_vnic.vips, ansible_facts.cloudvip_vnic.vnics,
       ansible_facts.cloudvip_vnic.vnics.vnic_id, ansible_facts.cloudvip_vnic.vnics.mac,
       ansible_facts.cloudvip_vnic.vnics.private_ip, ansible_facts.cloudvip_vnic.vnics.subnet_cidr,
       ansible_facts.cloudvip_vnic.vnics.ipv6_subnet_cidr,
       ansible_facts.cloudvip_vnic.vnics.routed_networks,
       ansible_facts.cloudvip_vnic.vnics.virtual_router_ip,
       ansible_facts.cloudvip_vnic.vnics.ipv6_virtual_router_ip,
       ansible_facts.cloudvip_vnic.vnics.interface, ansible_facts.cloudvip_vnic.vnics.addressed,
       ansible_facts.cloudvip_vnic.vnics.network_file, ansible_facts.cloudvip_vnic.vnics.permanent,
       ansible_facts.cloudvip_vnic.vnics.owned, ansible_facts.cloudvip_vnic.vnics.table,
       ansible_facts.cloudvip_vnic.vnics.way_out, ansible_facts.cloudvip_vnic.vnics.answers_for_others,
       ansible_facts.cloudvip_vnic.vnics.other_addresses, ansible_facts.cloudvip_vnic.fault_domain,
       ansible_facts.cloudvip_vnic.vnics.needs_ocid, ansible_facts.cloudvip_vnic.vnics.transient,
       ansible_facts.cloudvip_vnic.vnics.transient_routes, ansible_facts.cloudvip_vnic.vnics.has_profile,
       ansible_facts.cloudvip_vnic.vnics.further_addresses, ansible_facts.cloudvip_vnic.vnics.mtu,
       ansible_facts.cloudvip_vnic.claims]
  vrrp_info:
    required: [addresses]
    returns: [running]
filters:
  absent_nodes:
    required: [_input, absent, hostvars]
    optional: [pods, engine]
    positional: [_input, absent, hostvars]
  absent_problems:
    required: [_input, absent, groups]
    optional: [root]
    positional: [_input, absent, groups]
  agent_config:
    required: [_input, node, vnics]
    optional: [oci, private_ips, predicted, known]
    positional: [_input, node, vnics, private_ips, oci, predicted]
  belongings:
    required: [_input, hostvars]
    positional: [_input, hostvars]
  checks_report:
    required: [_input, node, serving]
    positional: [_input, node, serving]
  cluster_conflicts:
    required: [_input, hostvars, groups, hosts]
    positional: [_input, hostvars, groups, hosts]
  cluster_differences:
    required: [_input, hostvars, variables]
    positional: [_input, hostvars, variables]
  cluster_history:
    required: [_input, hostvars, answers]
    positional: [_input, hostvars, answers]
  cluster_hosts:
    required: [_input]
    optional: [root, sources]
    positional: [_input, root, sources]
  cluster_of:
    required: [_input, groups]
    optional: [root, hostvars]
    positional: [_input, groups, root, hostvars]
  cluster_status:
    required: [_input, hostvars, answers]
    positional: [_input, hostvars, answers]
  corosync_ids:
    required: [_input, files, running]
    optional: [device, addresses]
    positional: [_input, files, running, device, addresses]
  doctor_awaited:
    required: [_input]
    positional: [_input]
  doctor_report:
    required: [_input]
    optional: [missing]
    positional: [_input]
  drill_plan:
    required: [_input, hostvars, answers]
    optional:
      [kind, kind=move, kind=stop, kind=freeze, kind=reboot, kind=assumptions, group, prober, flows,
       connections, server, kind=link, interface]
    positional: [_input, hostvars, answers]
  drill_result:
    required: [_input, hostvars, answers, journals, plan, measured, began]
    optional: [survival]
    positional: [_input, hostvars, answers, journals, plan, measured, began]
  file_tree:
    required: [_input, to]
    optional: [comments]
    positional: [_input]
  former_nodes:
    required: [_input, hostvars]
    optional: [known]
    positional: [_input, hostvars]
  inventory_problems:
    required: [_input, groups, hostvars]
    optional: [root]
    positional: [_input, groups, hostvars, root]
  is_written:
    required: [_input, found]
    optional: [absent]
    positional: [_input]
  keepalived_first_groups:
    required: [_input, node, statuses]
    positional: [_input, node, statuses]
  keepalived_instances:
    required: [_input, node, advert_int, down_timer_adverts]
    optional: [preempt_delay, known]
    positional: [_input, node, advert_int, down_timer_adverts, preempt_delay, known]
  keepalived_own_lines:
    required: [_input, template]
    positional: [_input, template]
  notify_hooks:
    required: [_input]
    positional: [_input]
  oci_features:
    required: [_input]
    positional: [_input]
  oci_foreign_group:
    required: [_input, name, description, instances, compartment_id]
    positional: [_input, name, description, instances, compartment_id]
  oci_foreign_members:
    required: [_input, name]
    positional: [_input, name]
  oci_foreign_policy:
    required: [_input, name, statements]
    positional: [_input, name, statements]
  oci_foreign_references:
    required: [_input, private_ips]
    positional: [_input, private_ips]
  oci_foreign_routes:
    required: [_input, private_ips, tables]
    positional: [_input, private_ips, tables]
  oci_forwarding_vnics:
    required: [_input]
    positional: [_input]
  oci_is_own:
    required: [_input, description]
    positional: [_input, description]
  oci_model:
    required: [_input, private_ips]
    optional: [predicted]
    positional: [_input, private_ips, predicted]
  oci_new_addresses:
    required: [_input, cluster, vnics]
    positional: [_input]
  oci_new_vnics:
    required: [_input, cluster, vnics]
    positional: [_input]
  oci_old_rules:
    required: [_input, engine]
    optional: [engine=pacemaker, engine=keepalived, engine=external]
    positional: [_input]
  oci_old_vnics:
    required: [_input, vnics]
    positional: [_input]
  oci_peer_rules:
    required: [_input]
    optional: [_input=pacemaker, _input=keepalived, _input=external]
    positional: [_input]
  oci_permissions:
    required: [_input]
    positional: [_input]
  oci_private_ip_requests:
    required: [_input]
    optional: [state, state=present, state=absent, vnics]
    positional: [_input, state, vnics]
  oci_public_ip_requests:
    required: [_input, private_ips, state]
    optional: [state=present, state=absent]
    positional: [_input, private_ips, state]
  oci_route_rules:
    required: [_input, private_ips, state]
    optional: [state=present, state=absent]
    positional: [_input, private_ips, state]
  oci_shared_addresses:
    required: [_input, hostvars]
    positional: [_input, hostvars]
  oci_statements:
    required: [compartment_id]
    optional:
      [_input, features, features=fence, features=ipv6, features=move, features=notify, whole_verbs,
       tag]
    positional: [_input, compartment_id, features, whole_verbs, tag]
  oci_unlisted_vips:
    required: [_input, cluster, vnics]
    positional: [_input, cluster, vnics]
  openstack_failures:
    required: [_input, security, vnics]
    positional: [_input, security, vnics]
  openstack_model:
    required: [_input, ports]
    positional: [_input, ports]
  openstack_needed:
    required: [_input, cluster, engine, vnics]
    positional: [_input, cluster, engine, vnics]
  openstack_old_rules:
    required: [_input, engine]
    optional: [engine=pacemaker, engine=keepalived, engine=external]
    positional: [_input]
  openstack_requests:
    required: [_input, vnics]
    optional: [state, state=present, state=absent, ports]
    positional: [_input, vnics, state, ports]
  openstack_shared_addresses:
    required: [_input, hostvars]
    positional: [_input, hostvars]
  openstack_unlisted_vips:
    required: [_input]
    positional: [_input]
  pacemaker_membership:
    required: [_input, model, mark]
    optional: [leaving, device]
    positional: [_input]
  pacemaker_resources:
    required: [_input, revisions]
    optional: [units, token]
    positional: [_input, revisions]
  removal_plan:
    required: [_input, node, present, hostvars, register]
    positional: [_input, node, present, hostvars, register]
  rich_rules:
    required: [_input]
    positional: [_input]
  role_input_problems:
    required: [_input, hostvars, roles]
    positional: [_input, hostvars, roles]
  silent_nodes:
    required: [_input, hostvars]
    positional: [_input, hostvars]
  site_changes:
    required: [_input, nodes]
    positional: [_input, nodes]
  unit_problems:
    required: [_input, node, model]
    positional: [_input, node, model]
  update_order:
    required: [_input, hostvars, register]
    positional: [_input, hostvars, register]
  vip_disagreements:
    required: [_input, model]
    positional: [_input, model]
  vip_holders:
    required: [_input, hostvars]
    positional: [_input, hostvars]
  vip_interfaces:
    required: [_input, node]
    positional: [_input, node]
  vip_model:
    required: [_input, cluster, nodes]
    optional:
      [vnics, pods, predicted, engine, cloud, profile, fencing, fencing_cloud, fencing_tag,
       quorum_device, elector, checks, notify, services, virtual_router_ids, settings]
    positional: [_input]
  vip_problems:
    required: [_input, cluster, nodes]
    optional:
      [vnics, pods, predicted, engine, cloud, profile, fencing, fencing_cloud, fencing_tag,
       quorum_device, elector, checks, notify, services, virtual_router_ids, settings]
    positional: [_input]
  vip_review:
    required: [_input, cluster, nodes]
    optional:
      [vnics, pods, predicted, engine, cloud, profile, fencing, fencing_cloud, fencing_tag,
       quorum_device, elector, checks, notify, services, virtual_router_ids, settings]
    positional: [_input]
  vip_revisions:
    required: [_input]
    optional: [private_ips, predicted]
    positional: [_input, private_ips, predicted]
  vip_unsettled:
    required: [_input, model, node]
    positional: [_input, model, node]
  virtual_router_conflicts:
    required: [_input, others]
    positional: [_input, others]
  virtual_routers:
    required: [_input, cluster, vnics]
    optional: [pods, virtual_router_ids]
    positional: [_input]
  without_vips:
    required: [_input]
    optional: [node]
    positional: [_input, node]
commands:
  cloudvip:
    - cloudvip status --json
    - cloudvip doctor --json --wait 5
    - cloudvip audit
    - cloudvip audit main
    - cloudvip claim main
    - cloudvip release main
    - cloudvip check --optional
    - cloudvip check web
    - cloudvip adopt
    - cloudvip interfaces
    - cloudvip interfaces apply
    - cloudvip apply
    - cloudvip apply main
    - cloudvip vrrp
    - cloudvip handover 30
    - cloudvip token refresh --due
    - cloudvip token show
    - cloudvip doctor --verbose
    - cloudvip check --json --file /dev/stdin
    - cloudvip metrics
    - cloudvip metrics --textfile /var/lib/prometheus/node-exporter
    - cloudvip history --json
    - cloudvip history --keep
    - cloudvip notify
    - cloudvip vrrp --interfaces
    - cloudvip elector
    - cloudvip move
    - cloudvip move main --to n2 --wait 5
    - cloudvip move main --stand-aside
    - cloudvip move --at-shutdown
    - cloudvip notify --test
    - cloudvip router apply
    - cloudvip router remove
    - cloudvip router watch
    - cloudvip router sync
    - cloudvip trial /run/trial
    - cloudvip move main --to n2 --force
    - cloudvip health
    - cloudvip router close
    - cloudvip move main --temporary
    - cloudvip maintenance on --reason kernel --prefer n2 --check
    - cloudvip maintenance on
    - cloudvip maintenance off --force --check
    - cloudvip maintenance off
    - cloudvip reset-damping
    - cloudvip trial /run/trial --in-sandbox
    - cloudvip link-drill start ens3 10 --check
    - cloudvip link-drill restore --rehearse
    - cloudvip interfaces apply --periodic
    - cloudvip health --compare
  lab:
    - lab up --topology pair --release bookworm
    - lab up --image debian:12
    - lab down --images
    - lab status --json
    - lab exec n1 -- uptime
    - lab log n1 -u pacemaker -f
    - lab reset --keep-cloud
    - lab reset --fresh-cloud
    - lab probe --for 20s --interval 10ms --json
    - lab drill kill
    - lab drill stop
    - lab drill freeze
    - lab drill hang
    - lab drill partition
    - lab drill linkdown
    - lab drill move
    - lab drill linkdown --node n1 --interface ens3 --within 60s --json
    - lab drill partition --direction both
    - lab drill partition --direction in
    - lab drill partition --direction out
    - lab campaign --count 2 --seed 7 --first 3 --within 120s --save /tmp --json
    - lab api add --method PUT --path /privateIps --node n1 --status 429 --code TooManyRequests --count 3 --probability 0.5
    - lab api add --latency 150ms --jitter 50ms
    - lab api add --effect clock --shift 360
    - lab api add --effect iam_lag --lag 30
    - lab api add --effect latency
    - lab api add --effect status
    - lab api add --effect drop
    - lab api add --effect hang
    - lab api add --effect apply_then_fail
    - lab api add --service api
    - lab api add --service imds
    - lab api add --service federation
    - lab api add --service dns
    - lab api list --json
    - lab api clear
    - lab up --cloud openstack --nodes 2
    - lab up --cloud none
    - lab up --cloud oci
    - lab power on n1
    - lab power off n1 n2
    - lab power cut n1
    - lab run -- ansible-playbook site.yml
    - lab drill kill --report /tmp/drill.html
    - lab campaign --report /tmp/campaign.html --play '-i inventory/lab'
    - lab api add --effect slow_power --delay 15
    - lab api add --effect slow_turn --delay 0.2
    - lab api add --effect stale_reads
    - lab drill kill --connections 100
    - lab up --cloud aws --topology nat
    - lab up --topology empty
    - lab env
    - lab ids
    - lab sweep --play '-i inventory/lab' --only unit --count 6 --seed 1
    - lab up --cloud hetzner --topology hetzner
    - lab api add --effect listed_rules
    - lab api add --effect no_bystanders
    - lab save mine
    - lab restore mine
    - lab saved
    - lab forget mine
    - lab up --preinstalled
# The keys of the --json output; [] stands for each entry of a list, * for each VIP group.
# Keys that need an engine or a router's kernel are compared on real nodes, by tests/lab/upgrades.
answers:
  cloudvip status --json:
    [clock_skew_seconds, failing_checks, groups, 'groups.*', 'groups.*.audit', 'groups.*.claimed',
     'groups.*.claimed_revision', 'groups.*.revision', 'groups.*.vips', 'groups.*.vips[].address',
     'groups.*.vips[].claimed', 'groups.*.vips[].claimed_at', 'groups.*.vips[].claimed_seconds_ago',
     'groups.*.vips[].cloud', 'groups.*.vips[].cloud_vnic_id', 'groups.*.vips[].detail',
     'groups.*.vips[].interface', 'groups.*.vips[].link', 'groups.*.vips[].local',
     'groups.*.vips[].name', 'groups.*.vips[].pending', 'groups.*.vips[].wanted', instance_id,
     interfaces_problem, token_age_seconds, token_seconds_left, engine, engine_problem,
     would_take_over, obstacles, quorum, quorum_problem, 'groups.*.services',
     'groups.*.vips[].cloud_node', 'groups.*.vips[].rival', agents, 'groups.*.lingering',
     hearing_remedy, master_of, program_version, quorum_survives_loss, reasons, 'reasons[].text',
     'reasons[].remedy', 'reasons[].temporary', 'reasons[].kind', unheard, warnings, fencing, defects,
     missing, 'groups.*.vips[].gone', 'groups.*.vips[].missing', generation, generation.number,
     generation.digest, maintenance, 'reasons[].groups', 'groups.*.failback',
     has_failed_before, untested, failed_services, 'groups.*.failed_services']
  cloudvip doctor --json:
    ['[].level', '[].subject', '[].text', '[].remedy', '[].temporary', '[].operation',
     '[].permissions', '[].kind', '[].groups']
  cloudvip history --json:
    ['[].at', '[].claim_seconds', '[].event', '[].group', '[].id', '[].node', '[].outage_seconds',
     '[].reason', '[].vips']
  cloudvip check --json --file {checks}: [failing, serves]
metrics:
  [cloudvip_audit_success, cloudvip_audit_timestamp_seconds, cloudvip_build_info,
   cloudvip_check_success, cloudvip_claim_duration_seconds, cloudvip_group_claimed_timestamp_seconds,
   cloudvip_group_held, cloudvip_quorum, cloudvip_quorum_device, cloudvip_standby,
   cloudvip_takeover_ready, cloudvip_vip_held, cloudvip_connections_known,
   cloudvip_connections_synchronized, cloudvip_group_lingering, cloudvip_connection_table_usage_ratio,
   cloudvip_defects, cloudvip_group_pending_vips, cloudvip_out_of_date, cloudvip_maintenance,
   cloudvip_maintenance_since_timestamp_seconds, cloudvip_cluster_nodes, cloudvip_group_stuck,
   cloudvip_group_flapping]
# The metrics that exist only in a cloud whose API needs a token.
token_metrics: [cloudvip_token_issued_timestamp_seconds, cloudvip_token_expiry_timestamp_seconds]
# Users route and silence alerts by these names.
alerts:
  [CloudvipGroupFlapping,
   CloudvipNoSecondNode, CloudvipStandby, CloudvipQuorumDeviceSilent, CloudvipVipPending,
   CloudvipAuditTooOld, CloudvipTokenTooOld, CloudvipStandbyCheckFails, CloudvipNotAllIsWell,
   CloudvipConnectionTableFull, CloudvipMetricsTooOld, CloudvipMaintenanceForgotten,
   CloudvipGroupStuck]
# tests/integration/terraform opens the state of 41aa3d85.
terraform:
  variable:
    [compartment_id, ssh_sources, ssh_public_key_file, pods, name, region, availability_domain, shape,
     ocpus, fault_domains]
  output: [next]
# An inventory that uses every key.
inventory:
  vips:
    - {name: shop, address: 192.0.2.50, prefix: 24}
    - name: pod1
      address: 10.0.0.4
      prefix: 28
      group: pods
      preferred_node: vr2
      interface: ens5
      display_name: first POD
      tags: {team: network}
      public_ip: true
      routes: [{route_table_id: ocid1.routetable.oc1.iad.aaaa, destination: 198.51.100.0/24}]
      state: present
    - {name: old, address: 192.0.2.51, prefix: 24, state: absent}
  pods:
    - {name: pod3, address: 10.0.0.68, prefix: 28, subnet_id: ocid1.subnet.oc1.iad.bbbb}
  checks:
    - {name: proxy, type: process, process: haproxy, interval: 2, timeout: 1, fall: 2, rise: 2}
    - {name: web, type: http, url: "http://127.0.0.1:8080/health", status: 200}
    - {name: dns, type: tcp, port: 53, host: 127.0.0.1}
    - {name: disk, type: script, command: /usr/local/bin/disk-ok /srv}
  virtual_router_ids: {main: 51}
# Clusters that use the features added in 766c948.
clusters:
  - engine: pacemaker
    fencing: oci
    fencing_tag: operations.cluster=shop
    quorum_device: witness
    services:
      - {name: data, agent: "ocf:heartbeat:Filesystem", options: {device: /dev/sdb1, directory: /srv, fstype: xfs}}
      - {name: reports, unit: reports, group: main, essential: false}
    notify:
      - {url: "https://hooks.example.com/x"}
      - {topic: ocid1.onstopic.oc1.iad.bbbb}
      - {command: /usr/local/bin/after-move, "on": [moved, released, let_go, lost]}
  - {cloud: openstack, fencing: openstack, fencing_cloud: fencing}
  - {cloud: none, engine: keepalived, services: [{name: web, unit: nginx}]}
  - {cloud: none, engine: external, elector: "http://127.0.0.1:8008/primary"}
  - {cloud: oci, engine: external, elector: ""}
# Clusters that use the features of later releases: common variables without the prefix `cloudvip_`, and each node's own.
later_clusters:
  - cloud: aws
    fencing: aws
    linger: false
    vips: [{name: web, address: 192.0.2.50/24, public_ip: true}]
  - cloud: aws
    engine: keepalived
    sync_connections: true
    vips:
      - name: nat
        address: 10.99.0.10/32
        public_ip: true
        snat: true
        routes: [{route_table_id: rtb-0ba2f0030d1bbdaf7, destination: 0.0.0.0/0}]
  - cloud: oci
    sync_connections: true
    vips:
      - {name: transit, address: 192.0.2.50/24}
      - name: pod1
        address: 10.0.0.4/28
        snat: true
        isolated: true
        networks: [{name: customer1, destination: 172.16.1.0/24, via: 10.0.0.2}]
  - cloud: none
    fencing: devices
    vips: [{name: web, address: 192.0.2.50/24}]
    services:
      - {name: web, unit: nginx, check: {type: tcp, port: 80, timeout: 5, fall: 2, start_period: 60}}
    n1: {fence_device: {agent: fence_ipmilan, options: {ip: 192.0.2.111, lanplus: true}}}
    n2: {fence_device: {agent: "stonith:fence_pve", options: {ip: 192.0.2.112, plug: 102}}}
  - cloud: none
    engine: external
    vips: [{name: db, address: 192.0.2.50/24}]
    elector: https://localhost:8008/primary
    elector_tls: {cafile: /etc/ca.pem, certfile: /etc/own.pem, keyfile: /etc/own.key, server_name: db}
  - cloud: oci
    forwarding: routed
    vips: [{name: transit, address: 192.0.2.50/24, snat: true, defined_tags: {operations: {team: shop}}}]
    notify: [{command: /usr/local/bin/after-drift, "on": [taken, missing, restored]}]
  - cloud: none
    forwarding: all
    vips: [{name: transit, address: 192.0.2.50/24, snat: true}]
  - cloud: oci
    fencing: oci
    give_way: false
    failback_delay: 60
    vips: [{name: web, address: 192.0.2.50/24, preferred_node: n1}]
    services: [{name: app, agent: "ocf:heartbeat:Dummy", timeouts: {start: 300, stop: 600, monitor: 30}}]
    notify: [{command: /usr/local/bin/page, "on": [stayed, left, fenced, returned, maintenance_on, maintenance_off]}]
  - cloud: command
    command: /usr/bin/ldd  # Any script that the controller has.
    command_packages: [curl, jq]
    command_secrets: {API_TOKEN: secret}
    command_timeout: 60
    command_rate_limit: 240
    vips: [{name: web, address: 203.0.113.10/32, id: 123}]
    n1: {command_node_id: 51000001}
    n2: {command_node_id: 51000002}
  - cloud: none
    vips: [{name: web, address: 192.0.2.50/24}]
    services: [{name: web, unit: nginx, test: nginx -t}]
    notify: [{command: /usr/local/bin/page, "on": [flapping]}]
  - cloud: none
    forwarding: none
    vips: [{name: web, address: 192.0.2.50/24}, {name: inner, address: 10.0.0.4/28}]
    services: [{name: web, unit: nginx, files: [/etc/nginx, /etc/ssl/web/*.pem]}]
  - cloud: none
    engine: existing_pacemaker
    vips:
      - name: web
        address: 192.0.2.50/24
        mtu: 1400
        ports: [{port: 443, from: 0.0.0.0/0}, {port: 8000-8010, protocol: udp, from: [192.0.2.0/24]}]
# The files on a node of d1d1889 that runs Pacemaker and serves a VIP.
files:
  /etc/cloudvip/config.json:
    version: 1
    cloud: oci
    oci:
      tenancy_id: ocid1.tenancy.oc1..aaaa
      instance_id: ocid1.instance.oc1.iad.aaaa
      endpoint: https://iaas.us-ashburn-1.oraclecloud.com
      federation_endpoint: https://auth.us-ashburn-1.oraclecloud.com/v1/x509
      ca_bundle: null
      metadata_url: http://169.254.169.254/opc/v2
    interfaces: []
    groups:
      main:
        revision: 7b31e5e61453
        vips:
          - &vip
            name: pod1
            address: 10.0.0.4
            prefix: 28
            interface: ens5
            mac: "02:00:17:00:00:0a"
            vnic_id: ocid1.vnic.oc1.iad.aaaa
            private_ip_id: ocid1.privateip.oc1.iad.aaaa
            subnet_id: ocid1.subnet.oc1.iad.aaaa
    vrrp: {main: 77}
  /run/cloudvip/claimed-main.json:
    revision: 7b31e5e61453
    complete: true
    vips: [*vip]
    pending: {}
    since: {10.0.0.4: 1797757846.9}
  /etc/cloudvip/checks.json:
    checks:
      - {name: ssh, type: tcp, interval: 2, timeout: 1, fall: 2, rise: 2, port: 22, host: 127.0.0.1}
# The file /var/lib/cloudvip/history.json of a node of 766c948.
history:
  events:
    - {event: lost, at: 1797757845.0, lost: n1, reason: the cluster does not hear it any more, node: n2,
       id: n2-1797757845000-lost-n1}
    - {event: moved, at: 1797757846.9, group: main, vips: 1, outage_seconds: 0.104, node: n2,
       reason: "the cluster started it here, and has lost n1", id: n2-1797757846900-moved-main}
