---
argument_specs:
  main:
    short_description: Create what a cluster needs in OpenStack
    description:
      - Runs on the controller, once per cluster, on behalf of its first node. Never moves an address.
      - First checks the addresses, the allowed address pairs, the security group and the floating IPs against the cloud. Refuses an address
        that something else uses, and a network on which the project may not set address pairs.
      - Then lets the nodes talk to each other, reserves each address with a port that belongs to no device, and permits the nodes' ports to
        use it.
      - Sets the fact C(openstack_ports) of the first node. For each address, it has C(id), C(network_id) and more.
      - With fencing, also sets the fact C(openstack_fencing_credential), with a secret.
    author: The cloudvip authors
    version_added: "0.2.0"
    options:
      openstack_model: &model
        description: The cluster's model, which the role P(cloudvip.ha.node#role) builds.
        type: dict
      openstack_nodes: &nodes
        description: The cluster's nodes by inventory name.
        type: list
        elements: str
      openstack_absent_nodes: &absent_nodes
        description: Nodes of the cluster that are down, by inventory name. The run goes on without them, and they stay members.
        type: list
        elements: str
        version_added: "0.2.0"
      openstack_former_nodes: &former_nodes
        description: Machines that have left the cluster for good although they still exist, by inventory name or by the ID of the server.
        type: list
        elements: str
        version_added: "0.3.0"
      openstack_cluster: &cluster
        description: The name of the cluster, with which its objects in the cloud are tagged.
        type: str
      openstack_cloud: &cloud
        description: The name of the cloud in C(clouds.yaml). By default that in E(OS_CLOUD), or what the other E(OS_*) variables describe.
        type: str
      openstack_config_file: &config_file
        description: The file C(clouds.yaml) on the controller, if it is not where every OpenStack tool looks for it.
        type: path
      openstack_region: &region
        description: The region, if not that of the cloud's entry in C(clouds.yaml).
        type: str
      openstack_timeout: &timeout
        description: Timeout in seconds for retrying a call while the API is busy or unreachable.
        type: int
        default: 60
      openstack_security: &security
        description: Whether to manage the security groups for the traffic between the nodes and for the VIPs' C(ports).
        type: bool
        default: true
      openstack_security_group: &security_group
        description: The name of the security group. By default C(cloudvip-CLUSTER).
        type: str
      openstack_fencing_cloud:
        description: The cloud in C(clouds.yaml) with the credential that the nodes get for fencing. Only fencing needs it.
        type: str
        default: ""
        version_added: "0.2.0"
      openstack_fencing_scope:
        description: V(project) accepts a fencing credential whose access rules permit actions on every server of the project.
        type: str
        default: nodes
      openstack_access_rules:
        description:
          - Whether the fencing credential must have access rules.
          - Set it to V(false) in a cloud that rejects such credentials. The nodes then have all permissions of the credential's role in the project.
        type: bool
        default: true
        version_added: "0.2.0"
      openstack_secure_logging:
        description: Keep the fencing credential out of Ansible's output.
        type: bool
        default: true
        version_added: "0.2.0"
      openstack_external_network: &external_network
        description: The name or ID of the external network of new floating IPs. By default the external network of the router of the VIP's subnet.
        type: str
  references:
    short_description: Give the VIPs floating IPs
    description:
      - Run it after C(tasks_from=main). Runs on the controller, on behalf of the first node.
    author: The cloudvip authors
    version_added: "0.2.0"
    options: &step
      openstack_model: *model
      openstack_nodes: *nodes
      openstack_absent_nodes: *absent_nodes
      openstack_former_nodes: *former_nodes
      openstack_cluster: *cluster
      openstack_cloud: *cloud
      openstack_config_file: *config_file
      openstack_region: *region
      openstack_timeout: *timeout
      openstack_security: *security
      openstack_security_group: *security_group
      openstack_external_network: *external_network
  absent:
    short_description: Delete absent VIPs with their address pairs and floating IPs
    description:
      - Run it after the cluster has released the VIPs. Runs on the controller, on behalf of the first node.
      - Removes the allowed address pairs first and the port that reserves the address last. Objects that the user has created stay.
      - Removes the address pairs and the security group from former nodes, and removes the rules that only a previous engine needed.
      - Lists VIPs that were removed from the inventory without C(state=absent), with the lines that delete them.
    author: The cloudvip authors
    version_added: "0.2.0"
    options: *step
  permissions:
    short_description: Check the nodes' allowed address pairs and security group
    description:
      - A standby cannot see that Neutron would drop its packets. So this looks for the allowed address pairs and the members of the security group.
      - Runs on the controller, and sets the fact C(openstack_failures) of the first node that is still in the play, with a list for each such node.
    author: The cloudvip authors
    version_added: "0.2.0"
    options:
      openstack_nodes: *nodes
      openstack_absent_nodes: *absent_nodes
      openstack_cluster: *cluster
      openstack_vips:
        description: The cluster's VIPs, as the inventory has them.
        type: raw
        default: []
      openstack_engine:
        description: The cluster's engine, which determines the ports to open between the nodes.
        type: str
        default: pacemaker
      openstack_cloud: *cloud
      openstack_config_file: *config_file
      openstack_region: *region
      openstack_timeout: *timeout
      openstack_security: *security
      openstack_security_group: *security_group
  remove:
    short_description: Delete everything that the role has made for a cluster
    description:
      - Run it when the nodes have released the VIPs. Runs on the controller.
    author: The cloudvip authors
    version_added: "0.2.0"
    options: *step
  removable:
    short_description: Refuse a teardown that would harm another cluster
    description:
      - Changes nothing. Runs on the controller.
    author: The cloudvip authors
    version_added: "0.3.0"
    options: *step
  members:
    short_description: Check that the nodes are the cluster's members as recorded in the cloud
    description:
      - Refuses a cluster name that other machines already use, and an inventory that lacks a member. Changes nothing.
    author: The cloudvip authors
    version_added: "0.3.0"
    options: *step
  examine:
    short_description: Check that the cloud has all objects that clients and a failover need
    description:
      - Changes nothing, and does not fail without credentials. Stores the result in the fact C(openstack_examined) of the first node.
    author: The cloudvip authors
    version_added: "0.3.0"
    options: *step
