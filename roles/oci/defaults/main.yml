---
oci_model: "{{ cloudvip_model if cloudvip_model is defined else lookup('cloudvip.ha.cluster', 'model') }}"
oci_nodes: "{{ cloudvip_nodes if cloudvip_nodes is defined else lookup('cloudvip.ha.cluster', 'nodes') }}"
oci_absent_nodes: "{{ cloudvip_absent_nodes | default('', true) | regex_findall('[A-Za-z0-9_.-]+') }}"
oci_former_nodes: "{{ [cloudvip_former_nodes | default('', true), cloudvip_removed_node | default('', true)] | string | regex_findall('[A-Za-z0-9_.-]+') }}"

# Inputs of `tasks_from: pods`, which attaches the PODs' VNICs before the model can be built.
oci_pods: "{{ cloudvip_pods | default([]) }}"
oci_generated_pods: "{{ cloudvip_generated_pods | default([]) }}"
oci_cluster: "{{ cloudvip_cluster if cloudvip_cluster is defined else lookup('cloudvip.ha.cluster', 'name') }}"
oci_metadata_url: "{{ cloudvip_oci_metadata_url | default('http://169.254.169.254/opc/v2') }}"

# API credentials and endpoints of the controller. A null value comes from the environment or the SDK's configuration file.
oci_config_file: "{{ cloudvip_oci_config_file | default(none) }}"
oci_config_profile: "{{ cloudvip_oci_config_profile | default(none) }}"
oci_auth_type: "{{ cloudvip_oci_auth_type | default(none) }}"
oci_region: "{{ cloudvip_oci_region | default(__oci_metadata.region) }}"
oci_endpoint: "{{ cloudvip_oci_endpoint | default(none) }}"
oci_identity_endpoint: "{{ cloudvip_oci_identity_endpoint | default(none) }}"
oci_ca_bundle: "{{ cloudvip_oci_ca_bundle | default(none) }}"

# Timeout in seconds for retrying a call while the API is busy or unreachable.
oci_timeout: "{{ cloudvip_oci_timeout | default(120) }}"

# The instances that get IAM permissions, and the names of the dynamic group and the policy that grant them.
oci_tenancy_id: "{{ __oci_metadata.tenancy_id }}"
oci_compartment_id: "{{ __oci_metadata.compartment_id }}"
oci_instance_ids: "{{ oci_nodes | map('extract', hostvars, ['ansible_facts', 'cloudvip_vnic', 'instance_id']) | list }}"
oci_dynamic_group: "cloudvip-{{ oci_cluster }}"
oci_policy: "cloudvip-{{ oci_model.cluster }}"

# Whether the role manages the dynamic group and the policy. If false, it makes no IAM call.
oci_iam: "{{ cloudvip_oci_iam | default(true) }}"

# Whether the policy grants the broad verbs `use private-ips` and `use vnics` instead of only the permissions that a move needs.
oci_whole_verbs: "{{ cloudvip_oci_whole_verbs | default(false) }}"

# The identity domain of the dynamic group, if not the default one
oci_domain: "{{ cloudvip_oci_domain | default(none) }}"

# Whether the role creates a network security group for the cluster's traffic between the nodes, and the name of that group.
oci_security: "{{ cloudvip_oci_security | default(true) }}"
oci_network_security_group: "cloudvip-{{ oci_model.cluster }}"
oci_engine: "{{ oci_model.engine }}"

# An unused address in the subnet of the nodes' primary VNICs. `tasks_from: assumptions` moves it to test the API.
# oci_free_address:
