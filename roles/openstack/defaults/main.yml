---
# The cluster
openstack_model: "{{ cloudvip_model }}"
openstack_nodes: "{{ cloudvip_nodes }}"
openstack_absent_nodes: "{{ cloudvip_absent_nodes | default('', true) | regex_findall('[A-Za-z0-9_.-]+') }}"
openstack_former_nodes: >-
  {{ [cloudvip_former_nodes | default('', true), cloudvip_removed_node | default('', true)] | string | regex_findall('[A-Za-z0-9_.-]+') }}
openstack_cluster: "{{ cloudvip_cluster }}"

# What `tasks_from: permissions` examines, because it has no model.
openstack_vips: "{{ cloudvip_vips | default([]) }}"
openstack_engine: "{{ cloudvip_engine | default('pacemaker') }}"

# How to reach the API. What is null here is found as by every OpenStack tool: in OS_CLOUD, in the other OS_* variables, and in
# clouds.yaml.
openstack_cloud: "{{ cloudvip_openstack_cloud | default(none) }}"
openstack_config_file: "{{ cloudvip_openstack_config_file | default(none) }}"
openstack_region: "{{ cloudvip_openstack_region | default(none) }}"

# The cloud of clouds.yaml with the credential that the nodes get for fencing. Only fencing needs it.
openstack_fencing_cloud: "{{ cloudvip_fencing_cloud | default('') }}"

# Whether that credential must have access rules. Some clouds accept none that has any.
openstack_access_rules: "{{ cloudvip_openstack_access_rules | default(true) }}"

# Keep this credential out of Ansible's output.
openstack_secure_logging: "{{ cloudvip_secure_logging | default(true) }}"

# For how many seconds a module repeats a call while the API is busy or out of reach
openstack_timeout: 60

# Whether a security group allows the cluster's traffic between the nodes, and its name
openstack_security: "{{ cloudvip_openstack_security | default(true) }}"
openstack_security_group: "cloudvip-{{ openstack_cluster }}"

# The external network of new floating IPs. If it is null, the router of the VIP's subnet tells.
openstack_external_network:
