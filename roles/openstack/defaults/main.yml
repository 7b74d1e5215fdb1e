---
openstack_model: "{{ cloudvip_model if cloudvip_model is defined else lookup('cloudvip.ha.cluster', 'model') }}"
openstack_nodes: "{{ cloudvip_nodes if cloudvip_nodes is defined else lookup('cloudvip.ha.cluster', 'nodes') }}"
openstack_absent_nodes: "{{ cloudvip_absent_nodes | default('', true) | regex_findall('[A-Za-z0-9_.-]+') }}"
openstack_former_nodes: >-
  {{ [cloudvip_former_nodes | default('', true), cloudvip_removed_node | default('', true)] | string | regex_findall('[A-Za-z0-9_.-]+') }}
openstack_cluster: "{{ cloudvip_cluster if cloudvip_cluster is defined else lookup('cloudvip.ha.cluster', 'name') }}"

# Inputs of `tasks_from: permissions`, which runs without the model.
openstack_vips: "{{ cloudvip_vips | default([]) }}"
openstack_engine: "{{ cloudvip_engine | default('pacemaker') }}"

# API credentials of the controller. A null value is looked up as in every OpenStack tool: in OS_CLOUD, the other OS_* variables and clouds.yaml.
openstack_cloud: "{{ cloudvip_openstack_cloud | default(none) }}"
openstack_config_file: "{{ cloudvip_openstack_config_file | default(none) }}"
openstack_region: "{{ cloudvip_openstack_region | default(none) }}"

# The entry of clouds.yaml with the credential that the nodes get for fencing. Unused without fencing.
openstack_fencing_cloud: "{{ cloudvip_fencing_cloud | default('') }}"

# With `project`, the fencing credential may act on every server of the project.
openstack_fencing_scope: "{{ cloudvip_fencing_scope | default('nodes') }}"

# Whether the fencing credential must be restricted by access rules. Some clouds reject every credential that has access rules.
openstack_access_rules: "{{ cloudvip_openstack_access_rules | default(true) }}"

# Whether to hide the fencing credential in Ansible's output.
openstack_secure_logging: "{{ cloudvip_secure_logging | default(true) }}"

# Timeout in seconds for retrying a call while the API is busy or unreachable.
openstack_timeout: 60

# Whether the role creates a security group for the cluster's traffic between the nodes, and the name of that group.
openstack_security: "{{ cloudvip_openstack_security | default(true) }}"
openstack_security_group: "cloudvip-{{ openstack_cluster }}"

# The external network of new floating IPs. If null, the external network of the router of the VIP's subnet.
openstack_external_network:
