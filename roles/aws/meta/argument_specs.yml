---
argument_specs:
  main:
    short_description: Create what a cluster needs in AWS
    description:
      - Runs on the controller, once per cluster, on behalf of its first node. Never moves an address or a route.
      - First compares the cluster with the cloud, and refuses an address or a route that something else uses.
      - Sets the facts C(aws_completed_model) and C(aws_statements), the nodes' policy, of the first node.
    author: The cloudvip authors
    version_added: "0.2.0"
    options: &options
      aws_model:
        description: The cluster's model, which the role P(cloudvip.ha.node#role) builds.
        type: dict
      aws_nodes: &nodes
        description: The cluster's nodes by inventory name.
        type: list
        elements: str
      aws_absent_nodes: &absent_nodes
        description: Nodes of the cluster that are down, by inventory name. The run goes on without them, and they stay members.
        type: list
        elements: str
      aws_former_nodes:
        description: Machines that have left the cluster for good although they still exist, by inventory name or instance ID.
        type: list
        elements: str
      aws_profile: &profile
        description: The profile with which the controller logs in. By default, it logs in as the AWS CLI does.
        type: str
      aws_config_file: &config_file
        description: The file with the profiles on the controller, if it is not C(~/.aws/config).
        type: path
      aws_ca_bundle: &ca_bundle
        description: The CA bundle that the controller trusts, instead of boto3's default.
        type: path
      aws_timeout: &timeout
        description: Timeout in seconds for retrying a call while AWS is busy, and for waiting until a change is visible.
        type: int
        default: 60
      aws_route_tables:
        description: The route tables that get a route to each VIP outside of the VPC. By default the nodes' tables, and those in the VIP's C(routes).
        type: list
        elements: str
        default: []
      aws_security:
        description: Whether to manage the security groups for the traffic between the nodes and for the VIPs' C(ports).
        type: bool
        default: true
      aws_iam: &iam
        description: Whether to write the nodes' IAM policy. If not, a run that finds a permission missing shows the policy.
        type: bool
        default: true
      aws_disposable_instance_store:
        description: Whether fencing may stop nodes that have an instance store. A stop erases it.
        type: bool
        default: false
      aws_node_endpoint:
        description: The EC2 endpoint that the nodes call instead of the region's public one. They then need no public address.
        type: str
        default: ""
      aws_routes_later:
        description: Whether C(main) leaves new routes to C(tasks_from=routes) while the nodes are no routers yet. By default only in site.yml.
        type: bool
        default: false
  routes:
    short_description: Create the routes that lead to the nodes
    description:
      - With C(aws_routes_later), run it when the nodes forward, and before the engine starts. Runs on the controller.
    author: The cloudvip authors
    version_added: "0.8.0"
    options: *options
  references:
    short_description: Associate Elastic IPs with VIPs whose address or node has changed
    description:
      - Run it after C(tasks_from=main), when the nodes serve the VIPs. Runs on the controller.
    author: The cloudvip authors
    version_added: "0.2.0"
    options: *options
  absent:
    short_description: Delete the cloud objects that the inventory no longer wants
    description:
      - Run it after C(tasks_from=main), when the cluster has released the absent VIPs. Shows each VIP's public address.
    author: The cloudvip authors
    version_added: "0.2.0"
    options: *options
  permissions:
    short_description: Show the policy that the nodes need
    description:
      - Run it after C(tasks_from=main). Shows the policy only if the role does not write it.
    author: The cloudvip authors
    version_added: "0.2.0"
    options:
      aws_iam: *iam
  members:
    short_description: Check that the nodes are the cluster's members as recorded in the cloud
    description:
      - Changes nothing. Runs on the controller.
    author: The cloudvip authors
    version_added: "0.3.0"
    options: *options
  removable:
    short_description: Refuse a teardown that could not be finished, or that would delete another cluster's objects
    description:
      - Changes nothing. Runs on the controller.
    author: The cloudvip authors
    version_added: "0.3.0"
    options: *options
  remove:
    short_description: Delete everything that the role has made for a cluster
    description:
      - Run it when the nodes have released the VIPs. Runs on the controller.
    author: The cloudvip authors
    version_added: "0.2.0"
    options: *options
  assumptions:
    short_description: Test cloudvip's assumptions about the API
    description:
      - Moves an unused address between two nodes, and deletes it again.
    author: The cloudvip authors
    version_added: "0.2.0"
    options:
      aws_nodes: *nodes
      aws_absent_nodes: *absent_nodes
      aws_profile: *profile
      aws_config_file: *config_file
      aws_ca_bundle: *ca_bundle
      aws_timeout: *timeout
      aws_free_address:
        description: An unused address in the subnet of the nodes, or outside of the VPC's ranges.
        type: str
        required: true
  examine:
    short_description: Check that the cloud has all objects that clients and a failover need
    description:
      - Changes nothing, and does not fail without credentials. Stores the result in the fact C(aws_examined) of the first node.
    author: The cloudvip authors
    version_added: "0.3.0"
    options: *options
