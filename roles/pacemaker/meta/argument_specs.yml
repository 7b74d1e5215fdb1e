---
argument_specs:
  preflight:
    short_description: Refuse changes that would harm the running cluster
    description:
      - Run it before anything is changed, on all nodes of a cluster. It refuses nodes with different keys, a cluster that this role has not built, new
        names for members or the cluster, more new nodes than the quorum survives, changes of nodes and quorum device that need two runs, and the loss
        of constraints that a person has written.
      - It changes nothing. C(main) refuses the same.
    author: The cloudvip authors
    version_added: "0.1.0"
    options:
      pacemaker_model: &model
        description: The cluster's model, which the role P(cloudvip.ha.node#role) builds.
        type: dict
      pacemaker_absent_nodes: &absent_nodes
        description: Nodes of the cluster that are down, by inventory name. The run goes on without them, and they stay members.
        type: list
        elements: str
        version_added: "0.2.0"
      pacemaker_leaving_node: &leaving_node
        description: A node that the same run removes from the cluster. Any other member that runs has to be in the inventory.
        type: str
        default: ""
        version_added: "0.2.0"
      pacemaker_shell: &shell
        description:
          - The shell that the role installs to administer the cluster. Both shells can read and change the role's configuration.
          - V(crmsh) is for Debian and Ubuntu. A shell that is on the nodes already stays there.
        type: str
        choices: [pcs, crmsh]
        default: pcs
        version_added: "0.2.0"
      pacemaker_pcs_password: &pcs_password
        description:
          - Password for the system user C(hacluster). If it is set, C(pcs) on each node can control the other nodes, as C(pcs cluster stop --all) does.
          - The role then starts C(pcsd) on TCP port 2224, and the role P(cloudvip.ha.firewall#role) opens the port between the nodes.
        type: str
        default: ""
        no_log: true
        version_added: "0.2.0"
      pacemaker_quorum_address: &quorum_address
        description:
          - The address at which the nodes reach the quorum device, on TCP port 5403. By default the device's C(ansible_host).
          - C(cloudvip_quorum_device) selects the host.
        type: str
        version_added: "0.2.0"
  rejoin:
    short_description: Stop the old cluster on a machine that the others have removed
    description:
      - Run it after C(preflight). The machine can then join as a new node. Does nothing to the other nodes. C(main) does this too.
    author: The cloudvip authors
    version_added: "0.2.0"
  main:
    short_description: Build or change a Pacemaker cluster and its VIP resources
    description:
      - Run it on all nodes of a cluster at once. The first node makes the changes that concern the whole cluster.
      - A running cluster applies changes without a restart, and a run never moves a VIP.
      - If a member has C(/etc/corosync/authkey.new), that file becomes the key of the cluster.
    author: The cloudvip authors
    version_added: "0.1.0"
    options:
      pacemaker_shell: *shell
      pacemaker_pcs_password: *pcs_password
      pacemaker_quorum_address: *quorum_address
      pacemaker_consensus: &consensus
        description: >-
          Time in milliseconds in which the others agree on a new membership.
          A dead node is replaced after the token timeout plus this time, which a run raises until the sum exceeds 1 s. From 51 to 360000.
          By default 120% of the token timeout; with two nodes 30%, or as little as 15% with a quorum device.
        type: int
      pacemaker_totem: &totem
        description: >-
          More options for the section C(totem) of C(corosync.conf), by name. A run refuses those that the role sets itself, such as C(token).
        type: dict
        default: {}
        version_added: "0.9.0"
      pacemaker_secure_logging:
        description: Keep the cluster's key out of Ansible's output.
        type: bool
        default: true
      <<: &vips
        pacemaker_model: *model
        pacemaker_nodes: &nodes
          description: The cluster's nodes by inventory name. A node keeps its id when the order changes; a new node gets a free one.
          type: list
          elements: str
        pacemaker_absent_nodes: *absent_nodes
        pacemaker_revisions:
          description: The revision of each VIP group's addresses. When it changes, the holder applies the new addresses. By default from the model.
          type: dict
        pacemaker_token: &token
          description: Time in milliseconds after which corosync suspects that a silent node has failed. From 200 to 300000. By default from the profile.
          type: int
        pacemaker_profile: &profile
          description: How quickly the cluster fails over when a node stops responding. Sets the timers. By default C(cloudvip_profile).
          type: str
          choices: [fast, balanced, tolerant]
        pacemaker_fencing:
          description:
            - How the cluster fences an unresponsive node. V(none) is for clusters that serve only VIPs. By default from the model.
            - With the name of a cloud, the IDs of the instances come from the model.
          type: str
          choices: [none, oci, openstack, aws, devices]
        pacemaker_dc_deadtime:
          description:
            - How many seconds a starting node looks for an existing coordinator before it takes part in an election. From 1 to 900.
            - By default from the profile, or 60 with fencing and three or more nodes.
          type: int
        pacemaker_properties:
          description: More cluster properties to set, by name.
          type: dict
          default: {}
        pacemaker_resource_defaults:
          description: Defaults for the meta attributes of all resources, by name.
          type: dict
          default: {}
        pacemaker_wait_timeout:
          description: Longest time to wait for the cluster to form, and again for its resources to start, in seconds. The services' timeouts are added.
          type: int
          default: 120
  vips:
    short_description: Apply changed VIP groups to a running cluster
    description:
      - The part of C(main) that a change of VIPs needs. Run it on a cluster that C(main) has built, after C(preflight).
    author: The cloudvip authors
    version_added: "0.2.0"
    options: *vips
  devices:
    short_description: Check that each node can read the power state of the others through their fence devices
    description:
      - For C(cloudvip_fencing=devices). Run it before anything else is changed. It tries devices that are new or have changed.
      - Installs the distribution's fence agents on a node that lacks one, and changes nothing else.
    author: The cloudvip authors
    version_added: "0.2.0"
    options:
      pacemaker_model: *model
      pacemaker_absent_nodes: *absent_nodes
  retire:
    short_description: Stop Pacemaker without moving a VIP
    description:
      - Run it before another engine starts. Every node keeps the VIPs that it serves, and the cluster's configuration stays on disk.
      - Does nothing to a Pacemaker without VIP groups. Refuses to stop one that also has other resources.
    author: The cloudvip authors
    version_added: "0.1.0"
    options:
      pacemaker_model: *model
      pacemaker_absent_nodes: *absent_nodes
      pacemaker_shell: *shell
      pacemaker_pcs_password: *pcs_password
  leave:
    short_description: Stop Pacemaker and corosync for good on a node that leaves the cluster
    description:
      - The other nodes take over its remaining VIP groups. Does nothing to a cluster that this role has not built.
    author: The cloudvip authors
    version_added: "0.2.0"
    options:
      pacemaker_model: *model
  forget:
    short_description: Stop counting the vote of a node that has left the cluster
    description:
      - Run it on the remaining nodes right after C(leave). Until then, the last two of three nodes cannot fail over.
      - If corosync is also to get a new node, or its quorum device changes, it leaves the whole change to C(main).
    author: The cloudvip authors
    version_added: "0.3.0"
    options:
      pacemaker_model: *model
      pacemaker_leaving_node: *leaving_node
      pacemaker_absent_nodes: *absent_nodes
      pacemaker_nodes: *nodes
      pacemaker_profile: *profile
      pacemaker_token: *token
      pacemaker_consensus: *consensus
      pacemaker_totem: *totem
      pacemaker_quorum_address: *quorum_address
  remove:
    short_description: Stop Pacemaker and remove its configuration
    description:
      - Every node keeps the VIPs that it serves. Does nothing to a cluster that this role has not built. Packages stay.
      - Puts back the configuration, the key and the CIB that the role has replaced. Never deletes a key that the role has not made.
    author: The cloudvip authors
    version_added: "0.2.0"
    options:
      pacemaker_model: *model
      pacemaker_absent_nodes: *absent_nodes
      pacemaker_shell: *shell
      pacemaker_pcs_password: *pcs_password
