---
node_cluster: "{{ cloudvip_cluster if cloudvip_cluster is defined else lookup('cloudvip.ha.cluster', 'name') }}"
node_nodes: "{{ cloudvip_nodes if cloudvip_nodes is defined else lookup('cloudvip.ha.cluster', 'nodes') }}"
# Cluster members that are down. The run skips them.
node_absent_nodes: "{{ cloudvip_absent_nodes | default('', true) | regex_findall('[A-Za-z0-9_.-]+') }}"
# The node that this run removes from the cluster, if any.
node_leaving_node: ""
# Whether this run removes the whole cluster.
node_tears_down: false
# Whether this run applies the VIPs and the settings, and so has to validate them.
node_applies_settings: true
node_vips: "{{ cloudvip_vips | default([] if cloudvip_pods is defined else none) }}"

# begin of what `make reference` writes from plugins/plugin_utils/_base/settings.py
node_engine: "{{ cloudvip_engine | default('pacemaker') }}"
node_cloud: "{{ cloudvip_cloud | default('oci') }}"
node_command: "{{ cloudvip_command | default('') }}"
node_command_secrets: "{{ cloudvip_command_secrets | default({}) }}"
node_command_node_id: "{{ cloudvip_command_node_id | default('') }}"
node_command_packages: "{{ cloudvip_command_packages | default([]) }}"
node_command_timeout: "{{ cloudvip_command_timeout | default(20) }}"
node_command_rate_limit: "{{ cloudvip_command_rate_limit | default(3600) }}"
node_profile: "{{ cloudvip_profile | default('balanced') }}"
node_interface: "{{ cloudvip_interface | default('') }}"
node_linger: "{{ cloudvip_linger | default(true) }}"
node_give_way: "{{ cloudvip_give_way | default(true) }}"
node_failback_delay: "{{ cloudvip_failback_delay | default(0) }}"
node_sync_connections: "{{ cloudvip_sync_connections | default(false) }}"
node_log_drops: "{{ cloudvip_log_drops | default(false) }}"
node_forwarding: "{{ cloudvip_forwarding | default('auto') }}"
node_pods: "{{ cloudvip_pods | default([]) }}"
node_generated_vips: "{{ cloudvip_generated_vips | default([]) }}"
node_generated_pods: "{{ cloudvip_generated_pods | default([]) }}"
node_fencing: "{{ cloudvip_fencing | default('none') }}"
node_fence_device: "{{ cloudvip_fence_device | default({}) }}"
node_fencing_cloud: "{{ cloudvip_fencing_cloud | default('') }}"
node_fencing_tag: "{{ cloudvip_fencing_tag | default('') }}"
node_fencing_scope: "{{ cloudvip_fencing_scope | default('nodes') }}"
node_quorum_device: "{{ cloudvip_quorum_device | default('') }}"
node_elector: "{{ cloudvip_elector | default('http://127.0.0.1:8008/primary') }}"
node_elector_tls: "{{ cloudvip_elector_tls | default({}) }}"
node_checks: "{{ cloudvip_checks | default([]) }}"
node_notify: "{{ cloudvip_notify | default([]) }}"
node_services: "{{ cloudvip_services | default([]) }}"
node_virtual_router_ids: "{{ cloudvip_virtual_router_ids | default({}) }}"
# end of what `make reference` writes

# The validated model of the cluster, which the entry point `model` builds.
node_model: "{{ cloudvip_model if cloudvip_model is defined else lookup('cloudvip.ha.cluster', 'model') }}"

node_metadata_url: "{{ cloudvip_oci_metadata_url | default('http://169.254.169.254/opc/v2') }}"
node_openstack_metadata_url: "{{ cloudvip_openstack_metadata_url | default('http://169.254.169.254/openstack/latest') }}"

node_packages: "{{ __node_base_packages_by_platform | cloudvip.ha.for_platform(ansible_facts) }}"

node_keep_settings: false

# Whether to set up time synchronisation. The cloud API rejects requests from a node whose clock is off by five minutes.
node_time_sync: true
