ancestor: null
releases:
  0.1.0:
    changes:
      release_summary: "The first release: virtual IPs that survive the loss of a
        node, from one inventory and one command.\n\n* Clouds: ``oci`` moves a VIP
        with one call of Oracle's API, and the VIP keeps its OCID, public IP and routes.
        ``none`` serves\n  plain networks, where the new holder announces the address.\n*
        Engines: Pacemaker or keepalived decides which node serves a group of VIPs.
        A cluster can change its engine without moving a VIP.\n* ``site.yml`` checks
        the inventory before it changes anything, creates what is missing in the cloud,
        prepares the nodes, forms the\n  clusters, and verifies the result. Another
        run adds VIPs and nodes without disturbing the others, and never moves a VIP.\n*
        Routers: VIPs can be the next hop of routes. For a POD, the playbook also
        attaches a VNIC to every node.\n* Health checks (TCP, HTTP, a process or a
        script) decide whether a node may serve VIPs.\n* ``cloudvip status`` and ``playbooks/status.yml``
        show where every VIP is. ``cloudvip doctor`` and ``playbooks/doctor.yml``
        tell\n  whether each node could take over, and what to do if not.\n* The lab
        runs all of this on one Debian machine without a cloud account: it emulates
        Oracle's cloud or a plain network, and measures\n  what a failover costs.\n*
        The collection ``cloudvip.ha`` has all roles, modules and filters for use
        in playbooks of your own.\n"
    fragments:
    - 0.1.0.yml
    modules:
    - description: Write all files of a program at once
      name: files
      namespace: ''
    - description: Load the rules of policies into a running firewalld
      name: firewalld_policies
      namespace: ''
    - description: Find out which keywords the installed keepalived knows
      name: keepalived_features
      namespace: ''
    - description: Find out whether other devices in a network have an address
      name: neighbour_info
      namespace: ''
    - description: Manage a dynamic group of instances in OCI
      name: oci_dynamic_group
      namespace: ''
    - description: Read the dynamic groups of an identity domain in OCI
      name: oci_dynamic_group_info
      namespace: ''
    - description: Manage a network security group in OCI
      name: oci_network_security_group
      namespace: ''
    - description: Read the network security groups of a VCN in OCI
      name: oci_network_security_group_info
      namespace: ''
    - description: Manage an IAM policy in OCI
      name: oci_policy
      namespace: ''
    - description: Read the IAM policies of a compartment in OCI, and find missing
        permissions
      name: oci_policy_info
      namespace: ''
    - description: Reserve and remove the floating private IPs of a cluster in OCI
      name: oci_private_ip
      namespace: ''
    - description: Read the private IPs of a subnet or of VNICs in OCI
      name: oci_private_ip_info
      namespace: ''
    - description: Manage the reserved public IPs of private IPs in OCI
      name: oci_public_ip
      namespace: ''
    - description: Read the public IPs of a compartment or of private IPs in OCI
      name: oci_public_ip_info
      namespace: ''
    - description: Add, change and remove single rules of a route table in OCI
      name: oci_route_rule
      namespace: ''
    - description: Read the rules of a route table in OCI
      name: oci_route_rule_info
      namespace: ''
    - description: Set the source/destination check of VNICs in OCI
      name: oci_vnic
      namespace: ''
    - description: Attach and detach secondary VNICs of instances in OCI
      name: oci_vnic_attachment
      namespace: ''
    - description: Read the VNICs of instances in OCI
      name: oci_vnic_attachment_info
      namespace: ''
    - description: Change a Pacemaker cluster's configuration in one transaction
      name: pacemaker_cib
      namespace: ''
    - description: Read what a node knows about its Pacemaker cluster
      name: pacemaker_info
      namespace: ''
    - description: Open iptables or nftables for the nodes of a cluster
      name: packet_filter
      namespace: ''
    - description: Read a node's identity and network interfaces
      name: vnic_facts
      namespace: ''
    objects:
      role:
      - description: Open the cluster's ports to its nodes
        name: firewall
        namespace: null
      - description: Let keepalived decide which node serves each VIP group
        name: keepalived
        namespace: null
      - description: Install base packages, synchronise the time, enable forwarding,
          and protect the engines from automatic updates
        name: node
        namespace: null
      - description: Create what a cluster needs in OCI
        name: oci
        namespace: null
      - description: Install Oracle's CLI for operators
        name: oci_cli
        namespace: null
      - description: Build or change a Pacemaker cluster and its VIP resources
        name: pacemaker
        namespace: null
      - description: Install the program that moves VIPs
        name: vip_agent
        namespace: null
    plugins:
      callback:
      - description: Ansible's usual output, with what a person has to read at its
          end
        name: summary
        namespace: null
      filter:
      - description: Build the configuration of a node's mover
        name: agent_config
        namespace: null
      - description: Report the health checks that fail on a node
        name: checks_report
        namespace: null
      - description: List conflicts between the clusters of an inventory
        name: cluster_conflicts
        namespace: null
      - description: List settings in which the nodes of a cluster differ
        name: cluster_differences
        namespace: null
      - description: Return the hosts for the first play of a playbook
        name: cluster_hosts
        namespace: null
      - description: Return the name of a host's cluster
        name: cluster_of
        namespace: null
      - description: Show which node serves which VIP, and what is not well
        name: cluster_status
        namespace: null
      - description: Choose the node ids of a corosync cluster
        name: corosync_ids
        namespace: null
      - description: Say which failures may disappear without anybody's help
        name: doctor_awaited
        namespace: null
      - description: Report what is wrong with a node and how to fix it
        name: doctor_report
        namespace: null
      - description: Read all files of a directory
        name: file_tree
        namespace: null
      - description: List why an inventory has no usable clusters
        name: inventory_problems
        namespace: null
      - description: List the VIP groups that get their first master on a node
        name: keepalived_first_groups
        namespace: null
      - description: List the VRRP instances of a node
        name: keepalived_instances
        namespace: null
      - description: Find lines that a person has added to keepalived.conf
        name: keepalived_own_lines
        namespace: null
      - description: List the features for which a cluster needs permissions
        name: oci_features
        namespace: null
      - description: Say why a cluster cannot use an existing dynamic group
        name: oci_foreign_group
        namespace: null
      - description: List other members that a network security group would lose
        name: oci_foreign_members
        namespace: null
      - description: Say why a cluster cannot use an existing policy
        name: oci_foreign_policy
        namespace: null
      - description: Say why private IPs of absent VIPs cannot be deleted
        name: oci_foreign_references
        namespace: null
      - description: List route rules of somebody else that a VIP would replace
        name: oci_foreign_routes
        namespace: null
      - description: List the VNICs on which a cluster forwards packets
        name: oci_forwarding_vnics
        namespace: null
      - description: Tell whether the role may change a dynamic group or a policy
        name: oci_is_own
        namespace: null
      - description: Complete a model with the private IPs of its VIPs
        name: oci_model
        namespace: null
      - description: List the private IPs of PODs that lack VNICs
        name: oci_new_addresses
        namespace: null
      - description: List the VNICs that PODs lack
        name: oci_new_vnics
        namespace: null
      - description: List the rules of a security group that only the previous engine
          needed
        name: oci_old_rules
        namespace: null
      - description: List the VNICs of absent PODs
        name: oci_old_vnics
        namespace: null
      - description: List the security rules that let the nodes of a cluster talk
          to each other
        name: oci_peer_rules
        namespace: null
      - description: List the permissions that a cluster's nodes need
        name: oci_permissions
        namespace: null
      - description: List the private IPs of a cluster's VIPs
        name: oci_private_ip_requests
        namespace: null
      - description: List the public IPs of a cluster's VIPs
        name: oci_public_ip_requests
        namespace: null
      - description: List the route rules whose next hop is one of a cluster's VIPs
        name: oci_route_rules
        namespace: null
      - description: List addresses that two clusters both want to use
        name: oci_shared_addresses
        namespace: null
      - description: Write the policy statements that a cluster needs
        name: oci_statements
        namespace: null
      - description: Write the lines that delete VIPs which the inventory no longer
          lists
        name: oci_unlisted_vips
        namespace: null
      - description: Compare what the nodes of a Pacemaker cluster know about it
        name: pacemaker_membership
        namespace: null
      - description: List the cluster resources that serve the VIP groups
        name: pacemaker_resources
        namespace: null
      - description: Read the rules of a firewalld policy
        name: rich_rules
        namespace: null
      - description: List the nodes of a cluster that did not answer
        name: silent_nodes
        namespace: null
      - description: List VIPs about which the nodes of a cluster disagree
        name: vip_disagreements
        namespace: null
      - description: Show which node has which VIP
        name: vip_holders
        namespace: null
      - description: Check and complete the list of VIPs
        name: vip_model
        namespace: null
      - description: List what is wrong with the list of VIPs
        name: vip_problems
        namespace: null
      - description: Build the model, or list what is wrong with the list of VIPs
        name: vip_review
        namespace: null
      - description: Fingerprint the addresses of each VIP group
        name: vip_revisions
        namespace: null
      - description: List what is wrong with the VIPs, as one node sees them
        name: vip_unsettled
        namespace: null
      - description: List virtual routers with the same id as one of another cluster
        name: virtual_router_conflicts
        namespace: null
      - description: List the virtual routers of a cluster
        name: virtual_routers
        namespace: null
    release_date: '2026-12-20'
  0.2.0:
    changes:
      bugfixes:
      - A health check of keepalived could fail on a busy node, and take the VIPs
        off all nodes at once.
      - A health check that can pass only on the holder is refused, as are Pacemaker
        properties with which a group would not fail over.
      - A node that was deleted from the inventory while it ran tried to take the
        VIPs. Such a run is refused.
      - A node whose elector is silent releases its VIPs as soon as another node has
        them. A paused or slow Patroni no longer loses them.
      - After a power cut in a pair with Pacemaker, the other node sometimes took
        over a second late.
      - After a split pair had healed and the holder died, the other node refused
        to take over for up to ten minutes.
      - In a plain network with some hundred VIPs, a standby missed the holder's answers.
      - In a plain network, VIPs work on VLANs that share a MAC address, and on bonds
        and bridges that change theirs.
      - Removing a cluster or a node puts back what was there, and deletes nobody
        else's files.
      - Somebody else's keepalived, corosync or Pacemaker is refused before anything
        changes.
      - With ansible-core before 2.19, nodes in Oracle Cloud refused their configuration.
      - With firewalld, a run failed if one node left and another one came.
      - Wrong inputs of a role, values of an unexpected type and damaged files on
        a node are refused with their cause, before anything changes.
      - '``fence_cloudvip`` does not switch off a node in maintenance, and keeps trying
        while the cloud''s API is down.'
      - keepalived could stay a deaf backup after an interface was made anew.
      major_changes:
      - A planned move of a group without services has no gap, because the old holder
        goes on answering for 30 seconds. See ``playbooks/move.yml`` and ``cloudvip
        move``.
      - For routers, a VIP's ``networks`` are lasting routes to customers, ``snat``
        translates, and ``isolated`` keeps customers apart. With ``cloudvip_sync_connections``,
        connections survive a failover.
      - New playbooks change only the VIPs (``vips``), update packages node by node
        (``update``), measure a failover (``drill``), show past moves (``history``),
        and remove a node (``remove_node``) or a cluster (``teardown``).
      - 'With ``cloudvip_engine: external``, the VIPs follow another election, such
        as Patroni''s.'
      - '``cloudvip_cloud: aws`` moves secondary addresses, routes and Elastic IPs,
        also between zones. It has not run in a real account. The controller needs
        boto3.'
      - '``cloudvip_cloud: openstack`` builds clusters in OpenStack. The controller
        needs openstacksdk.'
      - '``cloudvip_fencing`` switches off a silent node in Oracle Cloud, OpenStack
        or AWS, or with the distribution''s fence agents. ``cloudvip_quorum_device``
        lets a host outside of the cluster decide a split brain.'
      - '``cloudvip_services`` lists services and disks that run where their VIP group
        is.'
      minor_changes:
      - A cluster that fails no longer ends the run for the others.
      - A holder that reboots moves its groups away before its servers stop.
      - A run tries a new program and configuration on all nodes before it switches
        any, and ends with what it has changed and a verdict.
      - Each list of the inventory has a stated limit, such as 1000 VIPs for a cluster.
      - In a plain network, all subnets of an interface count, and a VIP outside of
        them is served where it names its ``interface``.
      - The first run after the upgrade plays every task once. Later runs skip what
        a node has already.
      - The role ``firewall`` opens ufw. The role ``pacemaker`` can install crmsh,
        or let pcs command the other nodes.
      - The upgrade sets ``arp_ignore`` and ``arp_announce`` on interfaces with VIPs
        in plain networks and OpenStack, unless ``cloudvip_linger`` is false. Routers
        get ``nf_conntrack_tcp_be_liberal=1``.
      - '``cloudvip_absent_nodes`` lets a run change a cluster while nodes are down.'
      - '``cloudvip_notify`` tells web hooks, OCI topics and commands of moves. ``cloudvip_metrics``
        writes metrics for Prometheus.'
      - '``site.yml`` fails if no second node would take over. ``status.yml`` ends
        with 0 only if all is well, and ``cloudvip status`` only if the node would
        take over; with ``--json`` it still ends with 0.'
      - '``status.yml`` shows services and the version that the nodes run. ``cloudvip
        doctor`` checks more, such as quorum and hooks.'
      release_summary: Services and routers behind the VIPs, fencing, planned moves
        without a gap, OpenStack and AWS. Inventories and clusters of 0.1.0 keep working.
        To upgrade, run ``site.yml``; it moves no VIP.
      security_fixes:
      - A file gets its final mode when it is created, and ``--diff`` does not show
        a file that not everybody may read.
      - A run refuses a check script that root runs if others may change it.
      - Refusals and the journal no longer show passwords, the URL of a web hook,
        or the arguments of a hook's command.
      - The history follows no link in the directory of Pacemaker's alerts.
    fragments:
    - 0.2.0.yml
    modules:
    - description: Find what would keep a node from taking the VIPs over (internal)
      name: agent_examine
      namespace: ''
    - description: Work out a node's configuration, files and units (internal)
      name: agent_plan
      namespace: ''
    - description: Try a node's new program and configuration beside those in force
        (internal)
      name: agent_trial
      namespace: ''
    - description: Wait until the cloud and a node's interfaces agree with the model
        (internal)
      name: agent_verify
      namespace: ''
    - description: Try what cloudvip assumes about the API of EC2
      name: aws_assumptions
      namespace: ''
    - description: Permit the nodes of a cluster in AWS to move its addresses
      name: aws_instance_policy
      namespace: ''
    - description: Read what the nodes of a cluster in AWS are permitted
      name: aws_instance_policy_info
      namespace: ''
    - description: Plan what the role aws does for a cluster (internal)
      name: aws_plan
      namespace: ''
    - description: Let the nodes of a cluster in AWS talk to each other
      name: aws_security_group
      namespace: ''
    - description: Read a security group in AWS
      name: aws_security_group_info
      namespace: ''
    - description: Create what leads to the virtual addresses of a cluster in AWS
      name: aws_vip
      namespace: ''
    - description: Read what leads to the virtual addresses of a cluster in AWS
      name: aws_vip_info
      namespace: ''
    - description: Refuse health checks that would harm a cluster (internal)
      name: check_review
      namespace: ''
    - description: Try health checks on a node (internal)
      name: check_trial
      namespace: ''
    - description: Plan how the role oci\_cli installs Oracle's CLI (internal)
      name: cli_plan
      namespace: ''
    - description: Say in the words of the inventory how a run changes a cluster (internal)
      name: cluster_changes
      namespace: ''
    - description: Refuse input of a cluster that is wrong whatever its nodes have
        (internal)
      name: cluster_input
      namespace: ''
    - description: Check the VIPs against the nodes' interfaces, and build the model
        (internal)
      name: cluster_model
      namespace: ''
    - description: Refuse VIPs that another device of a plain network has (internal)
      name: cluster_neighbours
      namespace: ''
    - description: Refuse a cluster whose silent, absent or former nodes make a change
        unsafe (internal)
      name: cluster_nodes
      namespace: ''
    - description: Compare what a role declares with what the node has, in one call
        (internal)
      name: drift
      namespace: ''
    - description: Plan a drill (internal)
      name: drill_setup
      namespace: ''
    - description: Judge a drill, and draw it as a page (internal)
      name: drill_verdict
      namespace: ''
    - description: Read the identity and the network interfaces of a node in AWS
      name: ec2_facts
      namespace: ''
    - description: Refuse an elector that is not on the node itself (internal)
      name: elector_info
      namespace: ''
    - description: Ask fence devices for the power of their nodes (internal)
      name: fence_device_info
      namespace: ''
    - description: Refuse fence devices through which a node cannot read the power
        of the others (internal)
      name: fence_proof
      namespace: ''
    - description: Work out what the firewall of a node has to let through (internal)
      name: firewall_plan
      namespace: ''
    - description: Find out what a node serves, and what is starting or stopping on
        it (internal)
      name: handover_info
      namespace: ''
    - description: Plan how a node leaves service and returns (internal)
      name: handover_plan
      namespace: ''
    - description: Decide whether other nodes have taken over what a node served (internal)
      name: handover_wait
      namespace: ''
    - description: Refuse hooks whose programs a node could not run (internal)
      name: hook_programs
      namespace: ''
    - description: Refuse an inventory in which no cluster can be found (internal)
      name: inventory_check
      namespace: ''
    - description: Find out whether a node's keepalived is at work, and what it serves
        (internal)
      name: keepalived_info
      namespace: ''
    - description: Find out whose configuration a node's keepalived has (internal)
      name: keepalived_owner
      namespace: ''
    - description: Work out the VRRP instances of a node (internal)
      name: keepalived_plan
      namespace: ''
    - description: Build the model for a node that leaves its cluster (internal)
      name: leaving_model
      namespace: ''
    - description: Plan which VIP groups move where (internal)
      name: move_plan
      namespace: ''
    - description: Refuse networks whose routes would cut a node off (internal)
      name: network_review
      namespace: ''
    - description: Learn who a node is in its cloud, and its interfaces (internal)
      name: node_identity
      namespace: ''
    - description: Find out in one call what on a node needs no change
      name: node_info
      namespace: ''
    - description: Plan the removal of a node from its cluster (internal)
      name: node_removal
      namespace: ''
    - description: Ask a node for its status (internal)
      name: node_status
      namespace: ''
    - description: Test the assumptions that cloudvip makes about OCI
      name: oci_assumptions
      namespace: ''
    - description: Attach VNICs, and report the progress (internal)
      name: oci_attach
      namespace: ''
    - description: Plan what the role oci does for a cluster (internal)
      name: oci_plan
      namespace: ''
    - description: Find out in one call what several modules would change in OCI
      name: oci_preview
      namespace: ''
    - description: Permit nodes in OpenStack to use virtual addresses
      name: openstack_address_pair
      namespace: ''
    - description: Read which addresses the ports of nodes in OpenStack may use
      name: openstack_address_pair_info
      namespace: ''
    - description: Read the credential with which nodes in OpenStack fence each other
      name: openstack_credential_info
      namespace: ''
    - description: Give virtual addresses in OpenStack a floating IP
      name: openstack_floating_ip
      namespace: ''
    - description: Plan what the role openstack does for a cluster (internal)
      name: openstack_plan
      namespace: ''
    - description: Let the nodes of a cluster in OpenStack talk to each other
      name: openstack_security_group
      namespace: ''
    - description: Reserve and remove the virtual addresses of a cluster in OpenStack
      name: openstack_vip
      namespace: ''
    - description: Read the virtual addresses of a cluster in OpenStack
      name: openstack_vip_info
      namespace: ''
    - description: Give a Pacemaker cluster the VIP groups and services of a model
        (internal)
      name: pacemaker_groups
      namespace: ''
    - description: Refuse changes that would harm a Pacemaker cluster, and plan the
        others (internal)
      name: pacemaker_plan
      namespace: ''
    - description: Find out how a node reaches the controller, its name servers and
        the cloud's API (internal)
      name: path_info
      namespace: ''
    - description: Measure for how long addresses do not answer
      name: probe
      namespace: ''
    - description: Note what a role is about to change on a node, or undo it (internal)
      name: record
      namespace: ''
    - description: Write a text for a person from the results of several nodes (internal)
      name: report
      namespace: ''
    - description: Work out the packages, files and units of a router (internal)
      name: router_plan
      namespace: ''
    - description: Refuse a VIP that two clusters of a run both have (internal)
      name: shared_addresses
      namespace: ''
    - description: Hold TCP connections open, and count those that survive (internal)
      name: tcp_probe
      namespace: ''
    - description: Render the files that a role declares, and write them in one call
        (internal)
      name: templates
      namespace: ''
    - description: Say when a node has its turn in an update (internal)
      name: update_plan
      namespace: ''
    - description: Say whether clusters serve their VIPs and would fail over (internal)
      name: verdict
      namespace: ''
    - description: Find out on which other hosts a VRRP daemon runs
      name: vrrp_info
      namespace: ''
    objects:
      role:
      - description: Create what a cluster needs in AWS
        name: aws
        namespace: null
      - description: Serve each VIP group where somebody else's election says
        name: external
        namespace: null
      - description: Create what a cluster needs in OpenStack
        name: openstack
        namespace: null
      - description: Set up the routes, SNAT and isolation of a router, and share
          its connections
        name: router
        namespace: null
    plugins:
      filter:
      - description: Return what the other nodes remember of absent nodes
        name: absent_nodes
        namespace: null
      - description: List what is wrong with the list of a cluster's absent nodes
        name: absent_problems
        namespace: null
      - description: Say what belongs to each cluster of an inventory
        name: belongings
        namespace: null
      - description: Look up the record of a cloud (internal)
        name: cloud_record
        namespace: null
      - description: Show what has moved in all clusters, when and why
        name: cluster_history
        namespace: null
      - description: Plan a drill of a cluster
        name: drill_plan
        namespace: null
      - description: Judge a drill, and draw it
        name: drill_result
        namespace: null
      - description: Look up the record of an engine (internal)
        name: engine_record
        namespace: null
      - description: Read the fence device of each node (internal)
        name: fence_devices
        namespace: null
      - description: Choose the entry of a table for a platform (internal)
        name: for_platform
        namespace: null
      - description: Return the nodes that a cluster had and the inventory does not
          have any more
        name: former_nodes
        namespace: null
      - description: Tell whether a node has files as they should be
        name: is_written
        namespace: null
      - description: Read the list of those whom a node tells of VIPs that have moved
        name: notify_hooks
        namespace: null
      - description: Say what each node lacks in OpenStack
        name: openstack_failures
        namespace: null
      - description: Complete a model with the Neutron ports of its VIPs
        name: openstack_model
        namespace: null
      - description: List what the nodes that answer need in OpenStack
        name: openstack_needed
        namespace: null
      - description: List the rules of a security group that only the previous engine
          needed
        name: openstack_old_rules
        namespace: null
      - description: List what a cluster needs in OpenStack
        name: openstack_requests
        namespace: null
      - description: List addresses that two clusters both want to use
        name: openstack_shared_addresses
        namespace: null
      - description: Write the lines that delete VIPs which the inventory no longer
          lists
        name: openstack_unlisted_vips
        namespace: null
      - description: Say how a node leaves its cluster, or why it may not
        name: removal_plan
        namespace: null
      - description: List inputs of roles that have a wrong value
        name: role_input_problems
        namespace: null
      - description: List what only the site playbook can change
        name: site_changes
        namespace: null
      - description: Say why services cannot follow a VIP group to a node
        name: unit_problems
        namespace: null
      - description: Say in which order to take the nodes of a cluster out of service
        name: update_order
        namespace: null
      - description: List the interfaces on which a node can have VIPs
        name: vip_interfaces
        namespace: null
      - description: Return the model of a cluster that is to be removed
        name: without_vips
        namespace: null
      lookup:
      - description: Render a template without first copying all variables
        name: template
        namespace: null
    release_date: '2026-12-27'
