---
# The cluster
aws_model: "{{ cloudvip_model }}"
aws_nodes: "{{ cloudvip_nodes }}"
aws_absent_nodes: "{{ cloudvip_absent_nodes | default('', true) | regex_findall('[A-Za-z0-9_.-]+') }}"
aws_former_nodes: "{{ [cloudvip_former_nodes | default('', true), cloudvip_removed_node | default('', true)] | string | regex_findall('[A-Za-z0-9_.-]+') }}"

# How to log in. What is null here is found as by the AWS CLI. The region is that of the nodes.
aws_profile: "{{ cloudvip_aws_profile | default(none) }}"
aws_config_file: "{{ cloudvip_aws_config_file | default(none) }}"
aws_ca_bundle: "{{ cloudvip_aws_ca_bundle | default(none) }}"

# For how many seconds a module repeats a call while AWS is busy, and waits until a read shows a change
aws_timeout: 60

# The tables with a route to each VIP outside of the VPC. If there are none: those of the nodes, and those of the VIP's `routes`.
aws_route_tables: "{{ cloudvip_aws_route_tables | default([], true) }}"

# Whether a security group allows the cluster's traffic between the nodes
aws_security: "{{ cloudvip_aws_security | default(true) }}"

# Whether to write the nodes' policy
aws_iam: "{{ cloudvip_aws_iam | default(true) }}"

# Whether fencing may stop nodes that have an instance store, which a stop erases
aws_disposable_instance_store: "{{ cloudvip_aws_disposable_instance_store | default(false) }}"

# The URL of EC2 for the nodes, if not the region's public one
aws_node_endpoint: "{{ cloudvip_aws_node_endpoint | default('', true) }}"

# What `tasks_from: assumptions` moves. It has no default.
# aws_free_address:
