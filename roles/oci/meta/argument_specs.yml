---
argument_specs:
  main:
    short_description: Create what a cluster needs in OCI
    description:
      - Runs on the controller, once per cluster, on behalf of its first node. Never moves an address.
      - First checks the addresses, their public IPs and routes, the dynamic group, the policy and the security group against the
        cloud. Uses objects that somebody else has made as they are, or refuses them; it never changes them.
      - Then creates a dynamic group of the cluster's instances and a policy that lets them move private IPs, and reserves the
        addresses. Lets the nodes talk to each other, and the VNICs of routers forward packets.
      - If subnets are in other compartments than the instances, each of these compartments gets a policy too.
      - Sets the fact C(oci_private_ips) of the first node. For each address, it has C(id), C(vnic_id), C(subnet_id) and more.
    author: The cloudvip authors
    version_added: "0.1.0"
    options: &all
      oci_model:
        description: The cluster's model, which the role P(cloudvip.ha.node#role) builds.
        type: dict
      oci_nodes: &nodes
        description: The cluster's nodes by inventory name.
        type: list
        elements: str
      oci_absent_nodes: &absent_nodes
        description: Nodes of the cluster that are down, by inventory name. The run goes on without them, and they stay members.
        type: list
        elements: str
        version_added: "0.2.0"
      oci_former_nodes:
        description: Machines that have left the cluster for good although they still exist, by inventory name or by OCID.
        type: list
        elements: str
        version_added: "0.3.0"
      oci_config_file: &config_file
        description: The SDK's configuration file on the controller.
        type: path
      oci_config_profile: &config_profile
        description: The profile in the SDK's configuration file.
        type: str
      oci_auth_type: &auth_type
        description: How the controller authenticates, V(api_key), V(instance_principal), V(security_token) or, in Cloud Shell, V(instance_obo_user).
        type: str
      oci_region: &region
        description: The region. By default that of the first node, from its metadata service, even if the profile names another.
        type: str
      oci_endpoint: &endpoint
        description: The base URL of the core services for the controller, if not the region's public one.
        type: str
      oci_identity_endpoint: &identity_endpoint
        description: The base URL of the identity service, if it is neither O(oci_endpoint) nor the region's public one.
        type: str
      oci_ca_bundle: &ca_bundle
        description: The CA bundle that the controller trusts.
        type: path
      oci_tenancy_id: &tenancy_id
        description: The OCID of the tenancy. By default the first node's.
        type: str
      oci_compartment_id: &compartment_id
        description:
          - The OCID of the nodes' compartment. By default the first node's.
          - The role creates the security group and the public IPs there, wherever the subnets are.
        type: str
      oci_instance_ids:
        description: The OCIDs of the cluster's instances. By default from the nodes' metadata services.
        type: list
        elements: str
      oci_cluster: &cluster
        description: The name of the cluster. The names of its cloud objects contain it.
        type: str
      oci_dynamic_group: &dynamic_group
        description:
          - The name of the dynamic group in the identity domain. By default C(cloudvip-CLUSTER).
          - The role creates it if it is missing. It does not change a group that somebody else has made, which must contain all nodes.
        type: str
      oci_timeout: &timeout
        description: Timeout in seconds for retrying a call while the API is busy or unreachable.
        type: int
        default: 120
      oci_domain: &domain
        description: The identity domain of the dynamic group, if not the default one.
        type: str
      oci_security:
        description: Whether to manage the network security groups for the traffic between the nodes and for the VIPs' C(ports).
        type: bool
        default: true
      oci_network_security_group:
        description: The name of the security group. By default C(cloudvip-CLUSTER).
        type: str
      oci_engine:
        description: The cluster's engine, which determines the ports to open between the nodes. By default from the model.
        type: str
        choices: [pacemaker, keepalived, external, existing_pacemaker]
      oci_policy:
        description:
          - The name of the policy. By default C(cloudvip-CLUSTER).
          - In another compartment than the nodes', the name of the policy ends with the last eight characters of the compartment's OCID.
          - The role does not change a policy that somebody else has made, which must grant what the nodes need.
        type: str
      oci_iam: &iam
        description: Whether to make the nodes' dynamic group and policy. If not, the run makes no IAM call, and shows the required rule and statements.
        type: bool
        default: true
      oci_whole_verbs:
        description:
          - Whether the policy grants whole verbs, C(use private-ips) and C(use vnics), instead of just the permissions that
            a move needs. The nodes may then also create and delete private IPs.
          - Use it if the cloud refuses the nodes although the policy grants everything that they need.
        type: bool
        default: false
  references:
    short_description: Give the VIPs public IPs and routes
    description:
      - Run it after C(tasks_from=main), and after a node has claimed the addresses. Oracle documents public IPs and routes
        only for private IPs that are on a VNIC, and a new one is on none until then.
      - Runs on the controller, on behalf of the first node.
    author: The cloudvip authors
    version_added: "0.1.0"
    options: *all
  absent:
    short_description: Delete absent VIPs with their public IPs, routes and VNICs
    description:
      - Run it after the cluster has released the VIPs. Runs on the controller, on behalf of the first node.
      - Deletes route rules that the inventory lacks and the VIP's public IP first, then the private IP, and the VNICs of a POD
        last. Objects that the user has brought are untagged, not deleted.
      - Looks for a POD in its subnet if no node has a VNIC for it.
      - After a change of the engine, removes the rules from the network security group that only the previous engine needed.
      - Lists VIPs that were removed from the inventory without C(state=absent), with the lines that delete them.
    author: The cloudvip authors
    version_added: "0.1.0"
    options: *all
  pods:
    short_description: Attach the VNICs of new PODs
    description:
      - Run it before the model is built, which needs the VNICs. Runs on the controller, and then on each node to find the new interfaces.
      - A node that already has a VNIC in the POD's subnet gets no other one.
    author: The cloudvip authors
    version_added: "0.1.0"
    options:
      oci_config_file: *config_file
      oci_config_profile: *config_profile
      oci_auth_type: *auth_type
      oci_region: *region
      oci_endpoint: *endpoint
      oci_identity_endpoint: *identity_endpoint
      oci_ca_bundle: *ca_bundle
      oci_timeout: *timeout
      oci_nodes: *nodes
      oci_absent_nodes: *absent_nodes
      oci_pods:
        description: The PODs. Each has C(name), C(address) and C(subnet_id), and C(state) unless it is C(present).
        type: raw
        default: []
      oci_generated_pods:
        description: Generated PODs, such as Terraform's. An entry of O(oci_pods) with the same name or address replaces one of these.
        type: raw
        default: []
      oci_cluster: *cluster
      oci_compartment_id: *compartment_id
      oci_metadata_url:
        description: Base address of the cloud's metadata service.
        type: str
        default: http://169.254.169.254/opc/v2
  permissions:
    short_description: Find out which permissions the nodes lack
    description:
      - Run it after C(cloudvip.ha.vip_agent) has examined the nodes (C(tasks_from=examine)). Runs on the controller.
      - If the cloud refused a node anything, looks for the needed permissions in the policies, and sets the fact
        C(oci_missing_permissions) of the first node that is still in the play to those that no policy grants.
    author: The cloudvip authors
    version_added: "0.1.0"
    options:
      oci_config_file: *config_file
      oci_config_profile: *config_profile
      oci_auth_type: *auth_type
      oci_region: *region
      oci_endpoint: *endpoint
      oci_identity_endpoint: *identity_endpoint
      oci_ca_bundle: *ca_bundle
      oci_timeout: *timeout
      oci_nodes: *nodes
      oci_absent_nodes: *absent_nodes
      oci_tenancy_id: *tenancy_id
      oci_compartment_id: *compartment_id
      oci_cluster: *cluster
      oci_dynamic_group: *dynamic_group
      oci_domain: *domain
      oci_iam: *iam
  assumptions:
    short_description: Test the assumptions that a failover makes about OCI
    description:
      - Reserves an address of its own, moves it between the primary VNICs of the first two nodes, and deletes it. Runs on the controller.
      - Fails if something is not as the documentation says.
    author: The cloudvip authors
    version_added: "0.2.0"
    options:
      oci_config_file: *config_file
      oci_config_profile: *config_profile
      oci_auth_type: *auth_type
      oci_region: *region
      oci_endpoint: *endpoint
      oci_identity_endpoint: *identity_endpoint
      oci_ca_bundle: *ca_bundle
      oci_timeout: *timeout
      oci_nodes: *nodes
      oci_free_address:
        description: An unused address in the subnet of the nodes' primary VNICs.
        type: str
        required: true
  members:
    short_description: Check that the nodes are the cluster's members as recorded in the cloud
    description:
      - Run it before anything changes. Runs on the controller. Each entry point that reads the model makes the same check.
    author: The cloudvip authors
    version_added: "0.3.0"
    options: *all
  removable:
    short_description: Refuse to remove a cluster that something else in the cloud needs
    description:
      - Run it before the nodes release the VIPs. Runs on the controller.
    author: The cloudvip authors
    version_added: "0.2.0"
    options: *all
  remove:
    short_description: Delete everything that the role has made for a cluster
    description:
      - Run it after C(removable), when the nodes have released the VIPs. Runs on the controller.
      - Keeps and lists the objects that the user has brought or changed, or that others use.
    author: The cloudvip authors
    version_added: "0.2.0"
    options: *all
  examine:
    short_description: Check that the cloud has all objects that clients and a failover need
    description:
      - Changes nothing, and does not fail without credentials. Stores the result in the fact C(oci_examined) of the first node.
    author: The cloudvip authors
    version_added: "0.3.0"
    options: *all
