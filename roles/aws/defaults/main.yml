---
aws_model: "{{ cloudvip_model if cloudvip_model is defined else lookup('cloudvip.ha.cluster', 'model') }}"
aws_nodes: "{{ cloudvip_nodes if cloudvip_nodes is defined else lookup('cloudvip.ha.cluster', 'nodes') }}"
aws_absent_nodes: "{{ cloudvip_absent_nodes | default('', true) | regex_findall('[A-Za-z0-9_.-]+') }}"
aws_former_nodes: "{{ [cloudvip_former_nodes | default('', true), cloudvip_removed_node | default('', true)] | string | regex_findall('[A-Za-z0-9_.-]+') }}"

# AWS credentials of the controller. A null value is looked up as the AWS CLI does. The region is always the nodes' region.
aws_profile: "{{ cloudvip_aws_profile | default(none) }}"
aws_config_file: "{{ cloudvip_aws_config_file | default(none) }}"
aws_ca_bundle: "{{ cloudvip_aws_ca_bundle | default(none) }}"

# Timeout in seconds for retrying a call while AWS is busy, and for waiting until a change is visible.
aws_timeout: 60

# The route tables that get a route to each VIP outside of the VPC's ranges. If empty: the nodes' tables, and the tables in the VIP's `routes`.
aws_route_tables: "{{ cloudvip_aws_route_tables | default([], true) }}"

# Whether the role creates a security group for the cluster's traffic between the nodes.
aws_security: "{{ cloudvip_aws_security | default(true) }}"

# Whether the role writes the nodes' IAM policy.
aws_iam: "{{ cloudvip_aws_iam | default(true) }}"

# Whether fencing may stop nodes that have an instance store, which a stop erases
aws_disposable_instance_store: "{{ cloudvip_aws_disposable_instance_store | default(false) }}"

# The EC2 endpoint that the nodes call. Empty for the region's public endpoint.
aws_node_endpoint: "{{ cloudvip_aws_node_endpoint | default('', true) }}"

# Whether `main` leaves new routes to `tasks_from: routes` while the nodes are no routers yet. site.yml does.
aws_routes_later: "{{ site_routes_later | default(false) }}"

# An unused address that `tasks_from: assumptions` moves between two nodes to test the API. Required there.
# aws_free_address:
