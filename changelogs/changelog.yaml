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
    - description: Try what cloudvip assumes about the API of EC2
      name: aws_assumptions
      namespace: ''
    - description: Permit the nodes of a cluster in AWS to move its addresses
      name: aws_instance_policy
      namespace: ''
    - description: Read what the nodes of a cluster in AWS are permitted
      name: aws_instance_policy_info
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
    - description: Read the identity and the network interfaces of a node in AWS
      name: ec2_facts
      namespace: ''
    - description: Test the assumptions that cloudvip makes about OCI
      name: oci_assumptions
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
    - description: Let the nodes of a cluster in OpenStack talk to each other
      name: openstack_security_group
      namespace: ''
    - description: Reserve and remove the virtual addresses of a cluster in OpenStack
      name: openstack_vip
      namespace: ''
    - description: Read the virtual addresses of a cluster in OpenStack
      name: openstack_vip_info
      namespace: ''
    - description: Measure for how long addresses do not answer
      name: probe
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
      - description: Show what has moved in all clusters, when and why
        name: cluster_history
        namespace: null
      - description: Plan a drill of a cluster
        name: drill_plan
        namespace: null
      - description: Judge a drill, and draw it
        name: drill_result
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
  0.3.0:
    changes:
      breaking_changes:
      - A planned move and an update refuse a target that lacks the holder's connections.
        ``cloudvip move --force`` and ``move_force`` insist. A run fails if conntrackd
        does not answer.
      - A teardown also deletes the cluster's VIPs that the inventory lacks.
      - In AWS, a run refuses fencing for nodes with an instance store, because a
        stop erases it. Set ``cloudvip_aws_disposable_instance_store`` if its data
        may be lost.
      - In Oracle Cloud, the public IPs of older versions and the private IPs of 0.1.0
        have no mark. They count as brought, so a teardown names them and does not
        delete them.
      - In a cloud, a run refuses an inventory that lacks a member whose instance
        still exists. Remove it with ``remove_node.yml``, or name it in ``cloudvip_former_nodes``.
      bugfixes:
      - A VIP keeps its public address when it is renamed, or when somebody has deleted
        its private address.
      - A VIP that somebody has detached is taken back every time, and without a failover
        even if it is the only one of its group.
      - A cluster can fail over while a POD is being added. Its new interfaces were
        down when their VIP was configured.
      - A connection that is older than its timeout keeps that timeout in a failover.
      - A deleted private IP, route or route table, or a released Elastic IP, no longer
        costs the whole group at the next failover. It stays pending, is reported,
        and is claimed when it exists again.
      - 'A flag of a fence device that is ``false``, ``0``, ``no`` or ``off`` no longer
        acts as true with fence-agents 4.12 and newer. ``ssl_insecure: false`` switched
        the check of the certificate off, and with ``missing_as_off: false`` a machine
        that was not found counted as fenced. The next run proves such a device again.'
      - A flush of nftables resets no connections, with Linux 5.12 and newer.
      - A healthy cluster prints no warning in the seconds after a move.
      - A node can be removed from a cluster that has routes, PODs or a public IP.
        The run took the cluster for its own rival.
      - A removed node's vote leaves the quorum right after its corosync has stopped.
        The last two of three nodes could not fail over for most of ``remove_node.yml``.
      - A router keeps its SNAT and isolation until the trial of a configuration without
        them has passed.
      - A run has Pacemaker probe a node again that has booted without the resource
        agent. It never took over afterwards.
      - A second cluster of the same name is refused by every playbook. It used to
        take the first one's permissions or security group, and its teardown deleted
        them.
      - A service goes on running on the node whose VIPs a run takes over. It was
        stopped there until the engine had started.
      - A time service that works is no longer replaced by chrony. On Debian and Ubuntu,
        a new chrony gets the cloud's server.
      - Addresses that you have brought are given back and no longer deleted, and
        what serves somebody else by now is left alone.
      - An extra variable ``ansible_python_interpreter`` no longer hides the clouds'
        libraries from the controller.
      - Fencing is switched off after the trial, and the nodes lose the permission
        for it last, in the entry point ``absent`` of the cloud's role.
      - Forwarding is switched on for each interface of a router, also if new interfaces
        begin without it.
      - If a run is killed after it has written a file, the next one reloads keepalived
        and the services of cloudvip.
      - In AWS, ``public_ip`` works in a Local Zone, and the nodes' policy is right
        in every partition.
      - In AWS, a policy that does not fit on a role, and a security group for which
        an interface has no room, are refused before anything changes. The tags of
        AWS no longer count against the routes of a table.
      - In AWS, a run refuses a VIP with which a node would boot because a network
        file has it, and names the other secondary addresses that a node would lose.
        Amazon's own Debian package of amazon-ec2-net-utils no longer gives a standby
        the VIPs.
      - In AWS, a run refuses fencing for Spot instances that cannot be stopped, and
        for nodes that would start again without a way to EC2. It checks the instances
        also if it does not write the nodes' policy.
      - In AWS, a split pair without fencing no longer takes its VIPs in turns during
        the six minutes after a claim.
      - In AWS, the cluster's security group no longer lets all IPv6 out. The next
        run revokes that rule of an existing group.
      - In AWS, the nodes may start a fenced node whose disks are encrypted with a
        customer's key.
      - In AWS, the role of a former node loses the cluster's policy.
      - In OpenStack, a server that leaves the cluster loses the address pairs of
        the VIPs.
      - In Oracle Cloud, a route rule is deleted with its line, and the source/destination
        check is put back.
      - Pacemaker's new configuration is proved before any node gets its own. A renamed
        group can fail over at each step of the run.
      - Pacemaker's repository is found under its other names, and a system without
        one is refused before anything is created.
      - The address of a POD that you have brought keeps its name.
      - The cluster's ports stay open while ufw is enabled or reloaded.
      - The line that a run offers for a VIP that the inventory lacks is accepted
        when it is pasted.
      - The summary names the clone of a node as a new node.
      - Two nodes whose fence devices have the same address and plug are refused,
        also if other options differ.
      - With Python 3.13 and newer, an authority without a key usage, as ``openssl
        req -x509`` makes it, is accepted in an elector's ``cafile``, in OpenStack's
        ``cacert`` and in the ``ca_bundle`` for Oracle Cloud.
      - '``fence_agent.yml`` refuses the nodes of a cloudvip cluster, whose program
        it replaced without a trial.'
      - aws - ``cloudvip doctor`` no longer takes a network interface without room
        for another address for an API that cannot be reached.
      - conntrackd is started so that SELinux leaves it unconfined, and without a
        keyword that Enterprise Linux 8 lacks.
      - fencing - the journal says if a fenced instance was started and does not come
        to run, and in AWS ``cloudvip doctor`` also tries the permission to start
        it.
      - firewalld's reverse-path check no longer drops the packets to an IPv6 VIP
        on a second interface.
      - openstack_vip, openstack_floating_ip, openstack_security_group - ``state=absent``
        no longer deletes an object that a person has made and that only has the cluster's
        tag.
      minor_changes:
      - A cluster whose machines were all terminated gets its addresses back on new
        ones.
      - A drill pings the public addresses if it reaches no private one.
      - A node that could claim a group but not serve it is the last choice, and gives
        the group to one that can.
      - A run compares each node with all roles at once, and plays none of them in
        a cluster that differs in nothing and is well.
      - Each run shows the VIPs' public addresses, and says which are new. Its summary
        lists the changes in the cloud.
      - In AWS, VIPs that are secondary addresses work in a shared VPC. Routes are
        refused there before anything changes.
      - In AWS, an Elastic IP stays with a VIP whose address is edited, and one that
        is on a VIP's address already is used.
      - In OpenStack, a floating IP stays with a VIP whose address is edited.
      - In OpenStack, the nodes' ports get tags that say which address pairs and which
        security group the cluster has added.
      - In Oracle Cloud, VIPs take ``defined_tags``, and a run warns if all nodes
        are in one fault domain.
      - One run at a time changes, updates or removes a cluster. A second one is refused.
      - The commands ``lab ids`` and ``lab env`` show the lab's cloud to other programs.
      - The directory ``terraform/oci`` makes a network, two nodes and their inventory.
        ``lab up --topology empty`` can be its cloud.
      - The metric ``cloudvip_group_pending_vips`` and the alert ``CloudvipVipPending``
        show a VIP that its holder cannot serve. Load the new alerts, because a deleted
        VIP no longer fires ``CloudvipNoSecondNode``.
      - The metrics ``cloudvip_defects`` and ``cloudvip_connection_table_usage_ratio``,
        each with an alert.
      - The new events ``taken``, ``missing`` and ``restored`` say that somebody has
        moved, detached or deleted a VIP, and that it is back. Hooks without ``on``
        get them.
      - The playbook keeps ``dnf-automatic`` from the engines and ``ocid`` from the
        VIPs.
      - The summary of a run also names VIP groups, and the changes in the cloud.
      - The verdict asks Pacemaker's scheduler and fencer, the kernel's routing, and
        what the roles have declared. So it finds a ban on services, a missing fence
        device, a disabled unit, a missing file and a table of connections that is
        nearly full.
      - With ``cloudvip_oci_iam`` set to false, a run needs no access to IAM. The
        controller can log in as Cloud Shell does.
      - '``lab sweep`` undoes each thing that a cluster has been given, and tests
        the verdict.'
      - '``status.yml`` and ``doctor.yml`` compare routes, public addresses, address
        pairs and security groups with the inventory. Without a login to the cloud,
        they say what they have not examined.'
      release_summary: Terraform leads from an empty tenancy to a failover. A run
        deletes only what the cluster has provably made, routers fail closed, and
        the verdict covers all that a cluster has been given. Run ``site.yml`` to
        upgrade.
      security_fixes:
      - Customers cannot reach the cluster's ports in a node's name, and the internet
        cannot reach those of a NAT pair.
      - Routers forward no packet without its SNAT and isolation when the rules are
        flushed, when ``nft`` fails, when a flow began before its route, or after
        a teardown.
      - The firewall of new routers is opened only for IPv4 between the routed interfaces.
        Set ``cloudvip_forwarding`` to ``routed`` to narrow that of routers that stand,
        or to ``all`` for the former rule.
    fragments:
    - authorities.yml
    - aws-limits.yml
    - aws-stops.yml
    - claim-what-exists.yml
    - closed-routers.yml
    - fence-devices.yml
    - fenced-start.yml
    - first-day.yml
    - openstack-objects.yml
    - ownership.yml
    - survey.yml
    - verdict.yml
    release_date: '2026-12-28'
  0.4.0:
    changes:
      bugfixes:
      - A VIP that moves to a new group fails over with its old one until the engine
        knows the new one. After an interrupted run, no node took it over.
      - A call that the controller may not make names the missing policy statement
        in Oracle Cloud, and the missing access rule in OpenStack.
      - A defect that followed the VIP moved a group for ever. A group now gives way
        at most three times in an hour, and then with pauses of up to four hours.
        The count holds for the whole cluster and survives reboots.
      - A holder no longer fights for ever with a person or a program that moves a
        whole VIP group, or a route in AWS, out of the cluster. It takes them back
        three times without a failover, and then reports a defect.
      - A holder no longer gives way because a run has reached a standby first, or
        to a standby whose probes time out.
      - A missing sudo password gets a fitting remedy.
      - A node configures the interface of a new POD, and the rule of a new VIP, as
        soon as it has the new ``config.json``. After an interrupted run, it was unfit
        for up to 30 s.
      - A node that had missed the split, the renaming or the removal of a VIP group
        took VIPs that another node served.
      - A planned move judges the target by its health after the examination, not
        before it. With a slow cloud, ``cloudvip move`` could refuse a router that
        had caught up with the holder's connections, or accept one that had just lost
        them.
      - A run does not wait for a node in standby, or for a VIP that its holder does
        not know.
      - A run removes peers, ports and interfaces from the firewall, kernel settings
        from their file, and statements from a policy in Oracle Cloud only when the
        cluster has switched. A run whose trial failed had closed the interface of
        an absent POD while its VIP was served.
      - A run that has lost the lock stops, also if the run that took it has ended.
      - A run waits for a slow service that it starts or restarts, also beyond ``pacemaker_wait_timeout``.
      - A standby whose own address has changed or is missing takes no VIP from a
        healthy holder and fences no node. ``cloudvip doctor`` names both addresses.
      - A teardown deletes the private IP of a POD also if no node has a VNIC in its
        subnet.
      - AWS - an IPv6-only or EFA-only network interface, in the VPC or on a node,
        no longer ends a run.
      - AWS and OpenStack - a response that lacks a needed field is refused with the
        call and the field named.
      - All playbooks judge a node in the same way, and their refusals name the cause
        and the remedy. ``move``, ``drill``, ``update`` and ``remove_node`` handed
        groups to a node that had missed a change, and ``status`` said that such a
        cluster would fail over.
      - An unexpected exception in a module or an action shows its type, message and
        location. With ansible-core 2.19 and newer, a run could fail without any reason.
      - An unexpected exception on a node is reported with its type, message and location,
        and without secrets. One in a thread no longer looks like a timeout, and one
        in an audit causes no failover.
      - In Oracle Cloud, a field that a listing lacks is read from the object itself.
        If it is still missing and a step needs it, the run names the call and the
        field. Missing tags no longer turn the cluster's objects into brought ones.
      - In Oracle Cloud, a teardown deletes an assigned VIP although its detach answers
        404.
      - In Oracle Cloud, runs work in tenancies whose listing of dynamic groups has
        no matching rules, as with identity domains.
      - In Oracle Cloud, the errors for throttling, service limits and quotas say
        what to do.
      - OpenStack - a run that is interrupted right after it has created the security
        group no longer leaves Neutron's default rules in it.
      - Routers - SSH and heartbeats arrive on nodes whose local routing table does
        not have priority 0.
      - Routers - a probe that times out makes the verdict unknown, and no longer
        counts as a missing table or a stopped conntrackd.
      - Routers - nftables rules that were saved to any file load again, and nftables
        1.0 lists the tables as valid JSON.
      - Routers - somebody else's route, routing rule or firewall rule for some networks
        is a warning. It no longer moves the VIPs or blocks a run, and the repair
        no longer overwrites a route that has the metric 7000.
      - Routers go on sharing their connections when their VIP group is renamed. They
        stopped until ``cloudvip-sync`` was restarted.
      - Terraform - ``cloudvip_vips`` and ``cloudvip_pods`` in ``group_vars`` add
        to the generated lists, which are now also in ``cloudvip_generated_vips``
        and ``cloudvip_generated_pods``. If you have dropped the VIP ``service`` on
        purpose, list it with the state ``absent`` before the next run.
      - Terraform - a change that would restart or replace both nodes at once is refused,
        and so is a shape of another architecture.
      - Terraform - a lower ``pods`` has the playbook remove the POD before its subnet
        is deleted, and a failed ``apply`` leaves the inventory.
      - Terraform - an ``apply`` keeps the routes of VIPs in the nodes' route table.
      - The column ``SINCE`` of ``status.yml`` no longer restarts when a held VIP
        gets a route or is claimed again.
      - The documented access rules for OpenStack did not permit creating a security
        group, its rules or a floating IP, and matched nothing where Neutron is served
        below a path such as ``/networking``.
      - The documented permissions for AWS lacked ``ec2:ReplaceRoute``, without which
        teardown stops at a brought route.
      - The documented permissions for Oracle Cloud lacked the statements for Terraform,
        for defined tags, and for reading the policies above the compartment.
      - The interface of a removed POD stays configured until the engine has let go
        of it. After an interrupted run and a reboot, keepalived stayed in FAULT.
      - The interface of the default route stays with NetworkManager, also if NetworkManager
        has generated its profile.
      - The line that a run offers for deleting a leftover VIP is accepted also if
        a node has no interface in its subnet, or has several.
      - The lock of a cluster is a lease on all nodes, which the run renews. It lapsed
        during a long task on another node and in a reboot, and with a long ``ControlPersist``
        a failed run blocked other controllers for half an hour.
      - The nodes take a missing field or a new power state in a cloud's response
        for unknown, and name the call and the field.
      - The playbook ``drill`` does not use sudo on the controller if the inventory
        sets ``ansible_become`` for all hosts.
      - The playbook ``drill`` works for an ordinary user, on macOS, and with round
        trips of more than 0.2 s. If the prober cannot ping, it fails at once.
      - The playbook ``update.yml`` no longer returns a node to service whose ``cloudvip
        doctor`` has crashed.
      - The playbook ``vips`` stops before it switches the engine if another run has
        taken the cluster's lock.
      - The playbooks work with ``strategy = free`` in ``ansible.cfg``. ``--start-at-task``
        and ``serial`` are refused by name.
      - The remedies of ``cloudvip doctor`` name throttling and a full disk, and no
        longer guess the name of the dynamic group.
      - The routing rules and tables that a removed VIP or POD leaves behind for a
        moment are a warning of ``cloudvip doctor``, and no failure.
      - The summary of a run names renamed nodes, lists changes of tags last, and
        mentions a missing firewall once.
      - While the engine does not know a split or renamed VIP group yet, ``cloudvip
        doctor`` and ``status`` report an unfinished run, and no longer that the node
        would not take over. Planned moves are refused until a run has finished the
        change.
      - With Pacemaker, a service that leaves the inventory is stopped with its own
        timeout. After 20 seconds, its node was fenced or the service blocked.
      - With Pacemaker, planned moves, maintenance and updates wait for a service
        as long as its timeouts allow. They failed after a minute.
      - With Pacemaker, the nodes see each other's health also when their clocks differ.
      - With ``cloudvip_oci_iam`` set to false, a run prints the IAM statements only
        when the nodes may lack them.
      - With ``keepalived_preempt_delay``, a preferred node that cannot claim a group
        no longer takes it back after every delay.
      - With keepalived and three nodes, ``cloudvip move`` no longer hands a group
        to an unfit node while there is a fit one.
      - Without ``read instances`` in Oracle Cloud, a run now says that it cannot
        read a former node. It used to claim that a terminated node still existed,
        and left the source/destination check of a leaving node off without a word.
      - '``cloudvip doctor`` no longer takes a neighbour''s ARP request for an answer.
        It could miss a missing allowed address pair, or blame one although the network
        dropped all packets of the node.'
      - '``drill.yml`` waits for slow services as long as their timeouts allow. The
        drill ``stop`` failed if they took over 30 seconds to stop, and ``reboot``
        could end before the reboot.'
      - cloudvip doctor - reports a disabled ``corosync.service`` or ``corosync-qdevice.service``.
      - pacemaker role - a run refuses to remove a node and add another, or to change
        the quorum device together with the nodes, and names the runs to make instead.
        The cluster could not fail over for minutes.
      - pacemaker role - the entry point ``forget`` refuses a node whose corosync
        still runs.
      - pacemaker role - the members learn of a new node only when it has its packages.
        A pair could not fail over while a third node installed them.
      - pacemaker_cib - with Pacemaker 3.0.2 or newer, a change that brings the first
        warning of ``crm_verify`` is no longer refused.
      - site.yml, vips.yml - no longer start an engine that a person has stopped and
        disabled on a node.
      deprecated_features:
      - The 65 filters that the playbooks and roles no longer use, such as ``vip_model``
        and ``cluster_status``, will be removed in 1.0.0. Until then they work as
        before, and print a deprecation warning. ``meta/runtime.yml`` lists them.
      major_changes:
      - '``cloudvip_cloud: command`` moves VIPs at any hoster through a script of
        your own with ``claim`` and ``locate``, with every engine. The playbook installs
        the script and its secrets after a trial on every node. See ``docs/command.md``.'
      minor_changes:
      - A failed call of OCI, AWS or OpenStack ends with ``(request-id ID)`` in the
        journal, which replaces ``(opc-request-id ID)``. A claim that succeeds after
        retries logs one of the errors as ``retried``.
      - A first ``--check --diff`` shows ``config.json`` and a checksum of the agent
        in place of its source. A change that is the same on several nodes is shown
        once.
      - A node can get a new address and keep its name. Put the address into the inventory
        and run ``site.yml``, which refuses the holder of a VIP group.
      - A node that has missed a change learns it from its peers. Its ``doctor`` and
        ``status`` fail until ``site.yml`` has updated it, it is the engine's last
        choice, and the metric ``cloudvip_out_of_date`` is 1. ``config.json`` and
        ``status --json`` have the new key ``generation``.
      - A run names the objects that it finds without the cluster's tags. They count
        as brought, and a teardown does not delete them.
      - A run refuses a router whose kernel lacks a netfilter module, and the trial
        has the kernel check a new nftables table.
      - A service with an OCF agent takes ``timeouts`` for ``start``, ``stop`` and
        ``monitor``. Changing them restarts nothing.
      - AWS and OpenStack - an expired or refused login and a throttled call now come
        with a remedy.
      - Fencing restarts a node three times within a day, and after that at most once
        an hour. A node in maintenance stays off.
      - Flap damping. A node gives a group up for a failing health check or service
        three times within a day, and after that at most once an hour. It is the last
        choice meanwhile, and ``cloudvip doctor`` and the journal say why. ``cloudvip
        reset-damping`` forgets the failures.
      - If Oracle's CLI cannot be installed, ``site.yml`` warns, names the way out,
        and still ends with the cluster's verdict. ``cloudvip_oci_cli`` has no effect
        outside of Oracle Cloud.
      - In Oracle Cloud, the proof of a takeover also tries the permission to give
        an unassigned VIP its first VNIC.
      - In ``cloudvip status --json`` and ``doctor --json``, a failure that concerns
        only some VIP groups names them in ``groups``.
      - Most tasks have plainer names, and so do many messages and the descriptions
        of the agent's units. Adapt scripts that use ``--start-at-task`` or search
        the output for a text. The keys of the commands' JSON are unchanged.
      - Routers - XFRM policies keep a router closed while its nftables table is missing.
        They replace the table's undeletable copy and the routing rules of priority
        1, and need the kernel module ``xfrm_user``. After ``nft flush ruleset``,
        forwarding pauses until the service has loaded the table again.
      - Terraform - Oracle chooses the fault domains of new nodes, unless ``fault_domains``
        is set. Existing nodes stay where they are.
      - Terraform - ``availability_domain = [1, 2]`` puts the nodes into two availability
        domains, and ``shape`` takes a value for each node.
      - Terraform - version 1 of the metadata service is disabled, which some tenancies
        demand. The next ``apply`` disables it on existing nodes too, without a restart.
      - The command ``cloudvip move`` has the target examine itself first, which takes
        a few seconds. It refuses a node with a failing health check, a refused permission,
        broken fencing or an old configuration, and a dead one. ``--force`` skips
        that.
      - The lab's controller is a user with exactly the documented permissions in
        each cloud. The administrator is the profile ``admin``, and the OpenStack
        inventory uses the new cloud ``controller``.
      - The manual lists each action that the controller needs in AWS, and ``docs/aws-controller.json``
        has them as a policy.
      - The new event ``stayed``, the metric ``cloudvip_group_stuck`` and the alert
        ``CloudvipGroupStuck`` report a holder that cannot serve a group and does
        not give way. Hooks without ``on`` get the event.
      - The new playbook ``report`` writes one file to attach to a bug report. It
        has no secrets, and addresses and cloud IDs are replaced.
      - The new setting ``cloudvip_give_way`` switches off that a holder which cannot
        serve a VIP group moves it to a healthier node.
      - The page ``docs/automatic-actions.md`` lists everything that a cluster does
        on its own, with its limit and its off switch.
      - The playbook ``remove_node`` works while another node is in maintenance or
        out of date, if a fit node remains for each group.
      - The playbooks ``move`` and ``drill`` lock the cluster too. ``-e cloudvip_break_lock``
        takes the lock of a run that hangs.
      - The service ``cloudvip-health`` runs on every node with keepalived or Pacemaker,
        not only on routers.
      - Web hooks and hook commands use the node's proxy, from ``http_proxy``, ``https_proxy``,
        ``all_proxy`` and ``no_proxy`` in ``/etc/environment``. If a node sets a proxy
        there and has to reach a hook directly, add the hook's host to ``no_proxy``.
      - With the new setting ``cloudvip_failback_delay``, a VIP group moves back to
        its ``preferred_node`` after that node has been healthy for so many seconds.
        This works with Pacemaker and keepalived, is a planned move, and counts against
        the limit of voluntary moves. A group that you have moved stays where it is,
        unless you pass ``cloudvip move --temporary``. ``keepalived_preempt_delay``
        works as before, but cannot be combined with the new setting.
      - '``ansible-doc -l`` no longer lists the collection''s internal actions. Most
        of them have been replaced by one internal action.'
      - '``drill.yml`` takes the holder''s link down with ``drill_kind=link`` and
        ``drill_interface``. The node restores the link with its addresses and routes,
        even if the controller is lost.'
      - '``inventory/prod`` installs Oracle''s CLI, with which root on a node moves
        a VIP in an emergency.'
      - alerts - a node in maintenance raises only ``CloudvipMaintenanceForgotten``.
        The rules now need Prometheus 2.26 or newer.
      - cloudvip maintenance - the new command and the playbook ``maintenance.yml``
        take a node out of service without loss, with a reason, and put it back once
        a takeover has proved to work. The state survives a reboot, and shows in the
        status, the history and the metrics.
      - files - ``hidden_keys`` shows a private JSON file in the diff, without these
        keys.
      - inventory - ``inventory/prod-hetzner`` and the script ``playbooks/files/hetzner-floating-ip``
        move floating IPs in Hetzner Cloud. They have run only against the emulation
        of ``lab up --cloud hetzner``.
      - lab - ``lab save NAME`` saves the nodes' disks and the cloud while the cluster
        runs, and ``lab restore NAME`` boots them again in any lab. ``lab saved``
        lists the saved labs, and ``lab forget NAME`` deletes one.
      - molecule - a bare ``molecule test`` builds a pair and fails it over.
      - pacemaker role - with dnf, packages that no repository has for a new node
        are refused before anything is created in the cloud.
      - probe - runs the program ``ping`` for a user who may open no ICMP socket,
        and returns it as ``program``. ``dry_run`` only checks that it can ping.
      - site.yml - takes a short path if only the VIPs of a cluster differ.
      - update.yml - a node is in maintenance during its update. After an interruption,
        run the playbook again or ``cloudvip maintenance off``.
      - vip_agent - the help of ``cloudvip`` and some of its messages are plainer.
        In the journal, "this node stood still" is now "this node stalled", and "has
        to let go" is now "must release it".
      - vip_agent role - the new entry point ``config`` tries and writes ``config.json``
        alone.
      - vips.yml - is now ``site.yml`` with a refusal in front. It refuses the same
        changes as before, but also proves that a takeover would work before it switches
        the engine, repairs drift, and applies the variables of single roles.
      release_summary: A script of your own moves VIPs at any hoster, and groups can
        fail back. Every automatic action has a limit, nodes have a maintenance mode,
        and every operation asks the verdict before it moves a group. Run ``site.yml``
        to upgrade.
    fragments:
    - agent-first-contact.yml
    - arp-requests.yml
    - automatic-actions.yml
    - aws-openstack-readers.yml
    - command.yml
    - controller-permissions.yml
    - deprecated-filters.yml
    - failback.yml
    - fresh-health.yml
    - giving-way.yml
    - hetzner.yml
    - internal-actions.yml
    - interruptions.yml
    - lease.yml
    - link-drill.yml
    - maintenance.yml
    - new-address.yml
    - oci-cli.yml
    - oci-readers.yml
    - one-pipeline.yml
    - one-verdict.yml
    - ordinary-controller.yml
    - out-of-date.yml
    - output.yml
    - report.yml
    - routers.yml
    - saved-labs.yml
    - service-timeouts.yml
    - summary.yml
    - terraform.yml
    - wording.yml
    release_date: '2026-12-30'
  0.5.0:
    changes:
      bugfixes:
      - A VIP group moves when its bridge loses its uplink, even if a guest's port
        keeps the bridge's carrier up. The same holds for stacked interfaces.
      - A VIP that the holder has lost is a failure in ``cloudvip doctor`` and in
        the playbooks' verdict.
      - A bug report replaces the hoster's IDs of servers and VIPs.
      - A change of the engine is refused if it would stop your own VRRP instance
        in ``conf.d``, and ``cloudvip doctor`` no longer calls its address stale.
      - A drill whose move fails writes its report, and names the error of the claim.
      - A failed claim or service keeps the verdict from being well, and failback
        from going to that node, until it has succeeded there or you have run ``cloudvip
        reset-damping``.
      - A holder gives way only to a node that passes ``cloudvip doctor``, and a suspended
        playbook delays that by a minute at most.
      - A holder that has missed the addition of a VIP hands the group to a node that
        knows the VIP.
      - A holder that shuts down waits for as long as the claims of a slow ``cloudvip_cloud=command``
        may take, instead of 90 s.
      - A node in maintenance fences nobody, and the fence agent no longer takes a
        query that has timed out for "not in maintenance".
      - A private interface with only a /32, as at Hetzner, can carry VIPs. With ``cloudvip_command``,
        it gets the VIPs of its network.
      - A router boots without an ordering cycle beside the cloud-init of Debian and
        Ubuntu. ``cloudvip doctor`` reports such a cycle as a defect.
      - A take-back that the cloud has refused is repeated by the next audit, instead
        of ten minutes later.
      - A teardown is refused if it would stop your own VRRP instance or virtual server
        in keepalived's ``conf.d``.
      - After a split, ``cloudvip doctor`` reports the hold-down of the node that
        has lost the group, and how to end it.
      - Large nftables sets no longer hold up ``cloudvip doctor``, the health service
        and runs.
      - Routers - XFRM policies that an IPsec daemon has flushed are back within a
        second.
      - The FAULT state of a killed move expires, and so does a move in the health
        messages. A single false health message has no lasting effect.
      - The first failed attempt of a claim is logged at once.
      - The last line of the playbooks' verdict names a VIP or a service that nobody
        serves. The remedy for a refused permission in Oracle Cloud is ``site.yml``.
      - The playbook ``status.yml`` no longer trusts cached answers of the cloud.
      - The playbooks name a service's ports as untested if a node cannot list its
        sockets or firewall rules.
      - The script for Hetzner handles ``floating_ip_assigned``, and the example has
        the ``id`` that ``hcloud`` 1.13 needs.
      - The summary of a run names a changed script, its secrets and limits, and changed
        hooks, fencing settings and electors.
      - The time allowed for a reload of keepalived, and Pacemaker's timeouts of the
        VIP groups, grow with the profile.
      - The verdict fails for a replica that Patroni would not promote, and warns
        of a pause and of a missing leader. It names any other elector as untested.
      - With Pacemaker, ``cloudvip maintenance off`` gives up after 15 s without quorum
        instead of 120 s, and names ``--force`` and its risk.
      - With Pacemaker, a move or maintenance no longer gives up on a service that
        takes more than 105 s to stop or start.
      - With Pacemaker, a pair is no longer split by a pause well below the profile's
        limit. 0.3 s was enough with ``fast``, and 1.2 s with ``balanced``. The first
        run reloads ``corosync.conf``, and moves nothing.
      - With Pacemaker, stopping or restarting ``pacemaker.service`` on a holder with
        a service no longer hangs. The service's stop timed out, and the group stayed
        blocked on that node.
      - With ``cloudvip_command``, a deleted address no longer blocks moves and maintenance.
      - With ``cloudvip_command``, a node serves an address that it has already, even
        if the hoster refuses a repeated claim.
      - With ``cloudvip_command``, polling ``cloudvip status`` no longer makes a failover
        fail after one error of the hoster.
      - With ``cloudvip_command``, the exit status 78 for one VIP no longer costs
        the other VIPs of its group.
      - With keepalived, a node that has missed a change of the virtual router ID
        takes nothing from the holder.
      - '``cloudvip maintenance off --force`` makes the last living node serve, also
        without quorum or its quorum device, and states the risk. A group with a disk
        still waits for fencing.'
      - firewall - ``firewall_provider=firewalld`` refuses to enable firewalld where
        it would form an ordering cycle with cloud-init.
      - firewall - the passthrough rules of Oracle's images no longer count as Docker's,
        and beside them a reload of firewalld 2 no longer erases other programs' iptables
        rules. A node with a network disk, such as iSCSI, is never reloaded.
      - keepalived - a node on which systemd answers slowly no longer goes into FAULT.
        The time limits of the check and of the watchdog of ``cloudvip-vrrp.service``
        follow the profile.
      - keepalived - a reload waits until ``keepalived_startup_delay`` is over. An
        earlier one made 2.2.8 to 2.3.1 discard all adverts until a restart.
      - keepalived - in a cloud, a node that has heard no peer since its boot, such
        as a removed machine, takes no group from a holder that answers pings. ``cloudvip-vrrp.service``
        has ``CAP_NET_RAW`` for that.
      - keepalived 2.2.8 to 2.3.2 no longer forgets at each start that the node is
        the last choice.
      major_changes:
      - Flap damping is gone, because it could keep a VIP at a dead service beside
        a working one. Every failed check or essential service fails over. Only a
        group that fails within 20 s of each claim on every node is paced, by 45 s.
        ``cloudvip reset-damping`` still resets the counts.
      minor_changes:
      - A holder takes a VIP back every ten minutes from a machine that keeps taking
        it, and no longer stops after three times.
      - A pair with one VIP accepts a ``cloudvip_command_rate_limit`` of 100.
      - A service may have a ``test`` command, such as ``nginx -t``, which shows whether
        it could start on a standby.
      - During an upgrade, nodes of different releases fail over, but a planned move
        between them needs ``--force``.
      - Giving way and failback have one budget of three moves an hour, without growing
        pauses. A fenced node is restarted up to three times an hour.
      - Pacemaker forgets the failure of a service after 45 s instead of ten minutes.
      - Routers - each network gets a second route, which FRR can announce. An existing
        ``redistribute kernel`` without a filter begins to announce them.
      - Routers - the kernel's default of ``nf_conntrack_max`` is raised according
        to the memory.
      - The ``locate`` of a script for ``cloudvip_command`` may print ``gone`` for
        a deleted address. The script for Hetzner does.
      - The event ``flapping``, the metric ``cloudvip_group_flapping`` and the alert
        ``CloudvipGroupFlapping`` report a group that keeps failing.
      - The playbooks name a standby whose service has other files than the holder's,
        or whose port is closed or taken.
      - The verdict names what is untested, as in "All is well, but haproxy has never
        started on web2". The exit status stays 0.
      - To rename a Pacemaker node, stop its engine in maintenance and run ``site.yml``.
        Its key and CIB need not be deleted by hand.
      - With Pacemaker, the health service of a calm cluster uses less CPU.
      - lab - ``lab campaign --engine keepalived`` or ``--engine pacemaker`` builds
        a pair with a health check, a service and failback, and plays a random history
        of overlapping faults and operators' actions on it. After each step, clients
        have to be served within the timers plus 60 s if any node could serve them.
        Histories also break the standby, and cut the holder's power whenever the
        verdict is "All is well" with nothing untested.
      - lab - nodes made of Debian 12 boot with cloud-init, shaped ones have passthrough
        rules like Oracle's, and ``cpus`` in a topology limits a node.
      release_summary: 'A release of fixes. Flap damping is gone, so no limit keeps
        a VIP at a dead service any more, and the verdict names what it has not tested.
        **Routers should be upgraded**: 0.4.0 boots with an ordering cycle beside
        cloud-init, and its SNAT sends traffic past an IPsec policy in clear text.
        Run ``site.yml`` to upgrade.'
      security_fixes:
      - Messages and bug reports mask secrets in base64, and messages omit the values
        in the ``set -x`` trace of ``cloudvip_command``.
      - Routers - traffic that matches an IPsec policy gets no SNAT. It used to miss
        the policy and leave in clear text. Connections from before the upgrade stay
        translated until they end. If a policy covers both the clients and the VIP,
        the far end now sees the clients' addresses.
    fragments:
    - campaign-histories.yml
    - causes-and-changes.yml
    - cloud-images.yml
    - keepalived-2.2.8.yml
    - last-node.yml
    - other-hosters.yml
    - patroni-state.yml
    - recoveries.yml
    - release.yml
    - routers.yml
    - take-backs-and-scripts.yml
    - uplinks.yml
    - verdict.yml
    release_date: '2026-12-31'
  0.6.0:
    changes:
      bugfixes:
      - A Patroni replica that does not stream is a defect. A synchronous replica
        of Patroni before 3.0.2 is no longer a failure.
      - A VIP's interface that ``oci-network-config configure`` or ``ip address add``
        had configured lost its address at the next reboot. In Oracle Cloud, AWS and
        OpenStack, a run takes such an interface over; elsewhere it warns.
      - A ``test`` that needs the VIP or the disk, such as ``nginx -t``, no longer
        fails a healthy standby.
      - A boot that systemd-analyze cannot compute is untested. Routers without ``rt
        ipsec`` load their rules with nft 0.9.8 too.
      - A first run with ``--check`` failed on nodes that had keepalived installed
        already.
      - A planned move fails, and the group returns, if an essential service does
        not stay up on the target. Maintenance, updates and giving way avoid a node
        on which its last start has failed.
      - A router's VIP did not answer clients to which its own subnet routes through
        that VIP, if cloudvip configured the interface. It now answers private networks
        by the main routing table, as on other interfaces. Before the upgrade, list
        under ``networks`` any private network that reaches a VIP only through that
        VIP's subnet and has no route on the nodes.
      - A run postpones the reload of corosync while the quorum is forced or depends
        on the quorum device. The reload stopped all VIPs.
      - 'A run refuses ``symmetric-cluster: false`` unless your own constraints permit
        the nodes. Otherwise only a node without a defect could serve.'
      - A run that takes over served VIPs and adds a new VIP to their group does not
        restart the group.
      - A run's summary names each changed key of a service.
      - A service that systemd restarts in a loop fails over. The cluster cuts a ``RestartSec``
        of more than 6 s short.
      - A single crash of a service, and a claim during a short isolation, no longer
        stand as failures.
      - During a change from Pacemaker to keepalived, ``cloudvip`` treated keepalived
        as the engine while Pacemaker still managed the VIPs.
      - In a pair with a quorum device, a holder that cannot send loses its quorum
        as soon as with 0.4.0.
      - On a router with NetworkManager, the run that configured a bare VNIC left
        it without a zone of firewalld, which then rejected new connections into the
        POD.
      - Oracle's ``ocid`` keeps configuring VNICs on a node with an ordinary secondary
        IP, and ``cloudvip doctor`` does not call that address stale.
      - The command ``cloudvip doctor`` warns of any file in ``/etc/oci-utils.conf.d``
        that enables ``ocid`` for VNICs, whatever its name.
      - The playbooks fail for a standby on which a service's port is taken or closed.
      - The service ``cloudvip-health`` stayed stopped after ``/etc/cloudvip/config.json``
        had been missing for a few seconds.
      - The verdict fails, and the holder gives way, if a router's firewall drops
        traffic because an interface has a new name or no zone.
      - The verdict notices an elector that is disabled at boot, and fails for a replica
        whose database port is closed.
      - With Pacemaker, a failure during a slow start or stop is no longer lost, and
        a service's second failure within ten minutes moves its group.
      - 'With Pacemaker, a service with ``essential: false`` starts after the essential
        services before it, and restarts with them.'
      - 'With keepalived, a failed service with ``essential: false`` is restarted.'
      - lab - ``lab drill hang`` could end while the fencing of the node was pending,
        and then failed or omitted the fencing.
      - lab - ``lab save`` failed if the disks took more than 40 s to copy.
      minor_changes:
      - A service's new key ``files`` lists the files that must be equal on all nodes.
        The verdict no longer searches ``/etc/UNIT`` and the paths in configuration
        files, so list your configuration and certificates there.
      - The command ``make test-all`` takes no ``SEED``. ``make story-NAME`` runs
        one part of it, and ``make soak`` the rare and long cases.
      - The command ``make test`` works without root, and ``make demo`` installs no
        development tools.
      - The verdict fails for a ``Filesystem`` that a boot would mount, that has turned
        read-only, or whose device a standby lacks. A planned move names the processes
        that use the disk, and is refused for a terminal session.
      - The verdict prints each untested thing on a line of its own. ``cloudvip status
        --json`` has the new key ``failed_services``.
      - With services, a run sets Pacemaker's ``load-threshold`` to ``10000%``, as
        with fencing. To keep your own value, put it into ``pacemaker_properties``.
      - '``cloudvip_forwarding: none`` keeps a proxy with VIPs in two subnets from
        becoming a router.'
      - lab - ``lab up --preinstalled`` starts Debian nodes that have the cluster's
        packages.
      - lab - in the shipped topologies, secondary VNICs in Oracle Cloud are bare
        at every boot. Set ``bare_vnics`` to get that in a file of your own.
      - vnic_facts - an interface may have the keys ``transient``, ``transient_routes``,
        ``has_profile``, ``further_addresses`` and ``mtu``.
      release_summary: A release of fixes. Run ``site.yml`` to upgrade. **With services**,
        upgrade because 0.5.0 keeps the VIPs at a service that crashes in a loop,
        and Pacemaker can lose a failure during a slow start or stop. **With a quorum
        device**, upgrade because a run of 0.5.0 can stop all VIPs while a node is
        down. **With VNICs that were configured by hand** or by ``oci-network-config``,
        upgrade before the next reboot, at which they lose their addresses. Before
        you upgrade, read the entries below on a service's ``files``, a router's ``networks``,
        and Pacemaker's ``load-threshold``.
    fragments:
    - interfaces.yml
    - release.yml
    - services.yml
    release_date: '2027-01-02'
  0.7.0:
    changes:
      breaking_changes:
      - A run refuses a disk with ``essential`` set to false before an essential service,
        which could start without the disk.
      - Beside a disk, a run refuses ``pacemaker_properties`` that ignore the quorum,
        or disable fencing or the startup probes.
      bugfixes:
      - A failback waits while a terminal session uses the group's disk.
      - A failed claim is no longer forgotten because the cloud has also denied reading
        the VIP.
      - A group that you have moved by hand does not fail back because a run has renamed
        or split it.
      - A node on which a service dies within 50 s of its start no longer counts as
        tested.
      - A router whose kernel does not route one of the ``networks`` would not take
        over, unless a route or rule of yours names that network. Neither would a
        standby router whose connection table is full.
      - A router whose source/destination check is on again, as after an ``apply``
        of Terraform, would not take over. ``cloudvip move`` and the playbooks refuse
        it, ``cloudvip doctor`` fails, and a holder gives way within about a minute.
        In Oracle Cloud, a move to such a node stopped all routed traffic; in AWS,
        the holder kept the group. The check of an interface that routes nothing is
        no longer reported.
      - A run deletes ``cloudvip.prom`` from the former directory when ``cloudvip_metrics_directory``
        is changed or removed, also if an earlier release has left it there. node_exporter
        exported its stale values for ever.
      - A run refuses a node on which fapolicyd denies cloudvip to Pacemaker's user,
        to keepalived's checks or to the notifier, and prints rules for all of them.
        The earlier rule left the resource agents denied, so that a new VIP could
        restart its group.
      - A run refuses, and the verdict reports, any unit that would mount a service's
        disk on a standby. ``RequiresMountsFor=``, as in Debian's ``postgresql@.service``,
        did that despite ``noauto``. Remove the disk from ``/etc/fstab``.
      - A run reloads keepalived after it has installed the SELinux module again.
      - A run that renames, splits or merges VIP groups keeps each VIP and its services
        on their holder, with every engine. keepalived elected a holder for each new
        group, and for a group with another virtual router id.
      - A service that has failed on a node, or is banned from it, no longer prevents
        the move of another VIP group to that node.
      - A socket that systemd holds for a service counts as that service's when a
        standby is compared with the holder.
      - After a relabel of the file system, a teardown restored the user's files with
        the SELinux type ``var_lib_t``.
      - An application with ``Restart=`` that needs a few retries while its database
        warms up is served again. With 0.6.0, the group moved between healthy nodes
        for ever, beginning at the first move after an upgrade. systemd may now retry
        for a start period of 60 s, so a unit with ``Restart=`` that can never start
        on a node loses the group only after that time.
      - If ``pacemaker_token`` and ``pacemaker_consensus`` add up to 1 s or less,
        a run raises the consensus timeout until they exceed it. A node that froze
        during a claim could take the VIPs back from its successor. The profiles'
        timers do not change.
      - In a bug report, an AWS ID at the start of a line of a JSON string gets the
        same pseudonym as elsewhere.
      - In the lab, launching an instance beside the nodes of a topology no longer
        ends the lab on a host with real-time cgroups.
      - Pacemaker restarted an adopted VIP group at the next change of its VIPs, and
        could start it on another node.
      - Since 0.6.0, a router's VIP did not answer a private network behind its own
        interface unless ``networks`` listed it. The VIP now replies by the interface
        on which the request arrived. For that, routers in Oracle Cloud, AWS and OpenStack
        get the nftables library, the table ``ip cloudvip_replies``, and routing rules
        with the priority 6998.
      - The drill ``assumptions`` expected a ``vnicId`` in the response to a move,
        which Oracle Cloud does not send. It now reads the address again.
      - The group moves if a service's start waits for a unit that hangs. If a required
        unit needs longer than 90 s, raise the service's ``TimeoutStartSec``.
      - The health service logs it if it cannot clear a failure in Pacemaker.
      - The stop of ``ocf:cloudvip:vips`` no longer fails for a resource with an invalid
        ``group``, or for a deleted one with an ID of your own.
      - The verdict notices a service's port that a standby's firewall opens for other
        addresses than the VIP, or only for the other IP version.
      - The verdict reads the security lists and groups of the nodes' interfaces.
        It no longer says "All is well" of routers that could forward only SSH and
        ICMP, of services whose ports are all closed, of a standby that would refuse
        the holder's clients, or of connection sync behind stateful rules. Such clusters
        now fail ``status.yml``, and the first and the third can fail ``site.yml``;
        each message has the missing rule.
      - The verdict tries a write on the holder's disk, and so notices a file system
        that has shut down, is full or hangs.
      - With Pacemaker, ``cloudvip move`` ends if the service fails on both nodes.
      - With ``terraform/oci``, a ``destroy`` before the teardown is refused. It deleted
        the instances, which the teardown needs, and then hung on the subnets. An
        existing state gains this check with the next ``apply``, which changes nothing
        in the cloud.
      - With fencing, a busy node that had been added or replaced started the VIPs
        only after the dead holder was fenced, at least ten seconds late in a pair.
        Pacemaker had not read the cluster's properties there. On nodes that an older
        version has added, restart Pacemaker once.
      - With fencing, a teardown or a change of the engine could hang for half an
        hour, because Pacemaker's coordinator tried to fence a holder that had stopped
        first. Pacemaker now stops in the cluster's maintenance mode, and the run
        that starts it again ends that mode.
      - With keepalived, ``cloudvip move`` no longer reports a success at the moment
        at which the new master gives the group up.
      - '``cloudvip doctor`` names the unit that an engine waits for during a boot,
        and no longer advises to start that engine by hand.'
      - '``cloudvip doctor`` no longer ends with ``Unable to initialize Netlink socket``
        for an administrator whom SELinux confines to ``sysadm_t``.'
      - '``cloudvip doctor`` reports a detached interface as one failure, and no longer
        blames the policy for it.'
      - '``cloudvip_forwarding: none`` switched forwarding off on a former router
        that had forwarded before cloudvip. It now stays on.'
      - '``rp_filter = 1`` in ``/etc/sysctl.conf`` could drop a VIP''s packets after
        ``sysctl -p`` or a start of tuned. Each VIP''s interface now has its own loose
        filter, and ``cloudvip doctor`` names the line that overrides one of cloudvip''s
        kernel settings, also before it takes effect.'
      - firewall - the interface of a removed POD stayed in firewalld's default zone.
      - firewalld_policies - rules that ``firewall-cmd --runtime-to-permanent`` had
        saved in the policy ``allow-host-ipv6`` came back at each reload, also after
        a teardown.
      - oci - after the instances have moved to another compartment, a run keeps using
        the cluster's security groups, and moves the nodes' permissions. It used to
        fail on the name of the old policy. Nodes in different compartments can fence
        each other.
      - vip_agent - on a clone of a node, ``cloudvip doctor`` no longer advises taking
        the original's address.
      - 'vips.yml - refused every new POD with "Not only VIPs have changed", and with
        ``cloudvip_cloud: command`` a new VIP near the provider''s rate limit. It
        now refuses only the settings that need ``site.yml``, and names each by its
        variable.'
      major_changes:
      - The engine ``existing_pacemaker`` serves VIPs in a Pacemaker cluster that
        you have built. ``site.yml`` installs the agent and prints the resource, and
        never changes the cluster. See ``docs/existing-pacemaker.md``, also for the
        way from ``ocivip``.
      minor_changes:
      - A POD's ``nsg_ids`` puts the VNICs that the run attaches into network security
        groups of yours.
      - A VIP or a POD takes ``mtu``, the MTU of its interface on every node. Deleting
        the key and a teardown restore the former value.
      - A VIP's ``ports`` opens ports for its clients, in the nodes' firewall and
        in a security group of the cluster.
      - A bug report has each node's SELinux and FIPS mode, and its recent denials
        by SELinux and fapolicyd.
      - A node whose firewall closes one of a VIP's ``ports`` would not take over
        the VIP's group, and a holder gives way to a node where it is open.
      - A run and ``status.yml`` warn of a service's socket unit that listens on a
        standby, where nothing answers its connections.
      - A run refuses to put VIPs into one group while different nodes serve them,
        and prints the move to make first. It used to move and interrupt them.
      - A run replaces corosync's key without a restart if a node has ``/etc/corosync/authkey.new``.
        See "A new corosync key" in ``docs/operations.md``.
      - A run's summary names route tables, subnets and the interfaces of former nodes
        beside their IDs, and says ``replaced`` for a replaced node. Every change
        in a cloud is also printed after its task, so a shortened list can be read
        in full.
      - A start of a service is proved after 10 s of uptime. A planned move waits
        for that, and the verdict names a service that has yet to reach it.
      - Each group in ``cloudvip status --json`` has the new key ``failed_services``.
      - Tasks that change a node or a cloud through ``cloudvip.ha.call`` list their
        modules and commands in ``runs``, and ``plugins/functions.md`` is an index
        of the called functions.
      - The README of a role shows only the entry points and inputs that are meant
        for users, with their defaults in plain words. The others keep working, and
        ``ansible-doc -t role`` lists them.
      - The fact ``cloudvip_vnic`` has the node's ``claims``, and the module ``pacemaker_cib``
        has the option ``running``.
      - The manual has fewer pages. ``automatic-actions.md`` is now part of ``moves.md``,
        ``checks.md`` of ``services.md``, ``monitoring.md`` of ``notifications.md``,
        ``ownership.md`` of ``permissions.md``, and ``retry-policy.md`` of ``agent.md``.
        ``architecture.md`` has a glossary, and ``support.md`` has all steps for old
        releases.
      - The manual has procedures for a node that is cloned from its peer, a new shape,
        and another compartment.
      - The metric ``cloudvip_defects`` also counts the defects for which a node gives
        way, so ``CloudvipNotAllIsWell`` reports one such node of three.
      - The module ``pacemaker_info`` returns the ``group`` and the ``revision`` of
        cloudvip's resources.
      - The output of ``cloudvip status --json`` has ``udp_listeners``, ``closed_at_vips``
        and ``vip_ports`` on nodes with services.
      - The refusal of an inventory file names a no-break space after a key's colon
        or in the indentation, with its line.
      - With SELinux, ``cloudvip doctor`` names a wrong label that would keep a service
        from starting, and a missing module ``cloudvip_keepalived``.
      - '``cloudvip doctor`` tries the resource agents, the fence agent, the alert,
        the notifier and the hooks'' programs as the users that run them. It names
        fapolicyd if that denies one, with the command that allows it.'
      - '``cloudvip doctor`` warns of a broken resolver. The cached addresses of the
        cloud''s API used to hide it until the next boot.'
      - '``move.yml``, ``maintenance.yml``, ``update.yml``, ``remove_node.yml`` and
        ``drill.yml`` examine the cloud first, as ``status.yml`` does, and move no
        group to a node whose security rules would refuse its clients. Without a cloud
        login they go on, and say "Not examined".'
      - '``update.yml`` says that a cluster is up to date if no node needs new packages
        or a reboot.'
      - firewall - the role opens the ``ports`` of a VIP with firewalld, iptables,
        nftables and ufw, only at the VIP's address. With firewalld, it writes a third
        policy, ``cloudvip-ports``.
      - lab - Oracle Cloud enforces egress rules, stateless rules, source ports, types
        of ICMP and rules for IPv6. A subnet of a topology takes ``egress`` and ``default_rules``,
        and a rule takes ``stateless`` and ``source_ports``. A rule for ``0.0.0.0/0``
        no longer admits IPv6. Labs that an earlier version has saved cannot be restored.
      - lab - Oracle Cloud has the compartment ``spare``, and ``ChangeInstanceCompartment``.
      - lab - Oracle Cloud omits fields as the real API does. Releases up to 0.3.0
        need ``lab api add --effect all_fields``.
      - lab - the routers of the topologies ``vrouters``, ``customers`` and ``nat``
        are behind security rules that admit only their traffic.
      - packet_filter - the new option ``ports`` opens ports at single addresses.
      release_summary: 'Run ``site.yml`` to upgrade. **With services**, upgrade before
        their next start: 0.6.0 moves a group between healthy nodes for ever if an
        application needs a few retries while its database warms up. **With a shared
        disk**, upgrade because 0.6.0 does not notice a unit that mounts the disk
        on a standby, as Debian''s PostgreSQL does, which can corrupt it. The verdict
        now reads the cloud''s security rules, so it can report a missing rule in
        a cluster that was well before. New are a VIP''s ``ports`` and ``mtu``, and
        the engine ``existing_pacemaker``.'
    fragments:
    - corosync-key.yml
    - destroy.yml
    - disks.yml
    - doctor-causes.yml
    - dropping-routers.yml
    - existing-pacemaker.yml
    - firewall-ports.yml
    - former-routers.yml
    - hardened-hosts.yml
    - kernel-settings.yml
    - lab-security-rules.yml
    - manual-pages.yml
    - mtu.yml
    - new-node-fencing.yml
    - no-break-space.yml
    - oci-recorded-api.yml
    - pod-zone.yml
    - procedures.yml
    - regrouping.yml
    - replies.yml
    - report-pseudonyms.yml
    - reviewable-roles.yml
    - security-rules.yml
    - short-timers.yml
    - socket-units.yml
    - stale-metrics.yml
    - start-period.yml
    - stopping-pacemaker.yml
    - summary-names.yml
    - summary.yml
    - vips-guard.yml
    objects:
      role:
      - description: Apply changes of the VIP groups on their holder, and print the
          resources that the cluster lacks
        name: existing_pacemaker
        namespace: null
    release_date: '2027-01-04'
  0.8.0:
    changes:
      bugfixes:
      - A maintenance mode that an operator has set again is no longer taken for the
        playbook's.
      - A merge of groups that would move a VIP is also refused if a node was absent
        during their split.
      - A renamed group keeps its addresses if the cloud's answer is stale, or another
        machine has one of its VIPs.
      - A security list that the controller may not read is untested, and no longer
        ends ``site.yml``.
      - After a router's deleted routing table had been repaired, a teardown left
        the address that cloudvip had given the interface.
      - An ``mtu`` above that of a bridge's uplink is refused. A parent and its VLAN
        can change in one run, and an MTU stays while its interface lacks its address.
      - Any recurring monitor audits the VIPs if none has the depth 10, and the resource
        may use a template.
      - If the controller dies in a teardown or a change of the engine, the cluster
        fails over again by itself, or stops its engine on all nodes.
      - If two of three Pacemaker nodes were dead, the refusal of a new node gave
        advice that led back to the same refusal.
      - In AWS, a new route led to a node from the start of the first run. ``site.yml``
        now creates it when the nodes forward.
      - In OpenStack, nodes with a stateless security group are refused before anything
        changes.
      - Rules for Pacemaker's own ports, and rules that name a deleted group, no longer
        count as admitting clients.
      - Security rules fail ``site.yml`` only for traffic that the inventory declares,
        and never refuse a forced move.
      - The ``authkey.new`` of a restored snapshot is never installed, and a teardown
        deletes that file.
      - The property ``fencing-enabled=false`` is refused beside a disk.
      - The verdict finds a synchronised NAT pair whose answers only a security group
        admits, and OpenStack routers without address pairs.
      - The verdict reports a disk that is full for everybody but root.
      - While the cloud's API is down, the last holder serves again after a failed
        check or a reboot.
      - With ``existing_pacemaker``, a restart on the same node succeeds while the
        API is down.
      - With ``existing_pacemaker``, a run no longer restarts systemd-networkd, and
        ``IPsrcaddr`` can stop beside the VIP.
      - With ``existing_pacemaker``, a teardown leaves your addresses and routes where
        they are served, and no address is added before its group has a resource.
      - With ``existing_pacemaker``, the verdict finds a node that Pacemaker probed
        before it had the agent, a resource without a monitor, and any rival resource.
      - With keepalived, a master that has lost its group in a split claims it again
        as soon as all peers report that they do not hold it.
      - With keepalived, the files in ``conf.d/GROUP`` were silently ignored after
        the group had been renamed. A run now refuses that change until they have
        been moved.
      - '``lab restore`` refused a lab that another release had saved. It now restores
        those of 0.6.0 and 0.7.0.'
      major_changes:
      - Each VIP is served or pending by itself. A detached POD, a lost link or a
        VIP that the cloud refuses no longer stops the other VIPs of its group, and
        a group moves only to a node that may serve more.
      minor_changes:
      - A router has an ``unreachable`` route for each routed network, so that its
        packets never follow the default route.
      - A run names the services whose unit has no start timeout.
      - A run says when ``ports`` on a router's VIP also admit clients to the hosts
        beyond the routers.
      - A run says when new ``ports`` come before the bans of firewalld's zones, which
        lasts until firewalld is reloaded.
      - An idle standby uses half as much CPU or less, and writes almost nothing into
        the journal. With the engines ``pacemaker`` and ``keepalived``, the health
        service starts the repair of the interfaces and the renewal of the token when
        they are due, and their timers are only a safety net.
      - Moves, maintenance and updates work while all nodes lack the same interface.
      - No remedy deletes a constraint, a route, a cloud object or a file of yours,
        or takes a VIP from a node that serves it.
      - The hooks' event ``missing`` is sent for every pending VIP, with its reason.
      - The metric ``cloudvip_vip_pending``, and ``pending_cause`` in the status,
        say which VIP is pending and why. The alert ``CloudvipVipPending`` uses that
        metric, so load the new ``alerts.yml`` after the upgrade.
      - With ``existing_pacemaker``, a constraint of yours that keeps the resource
        off a node is untested, and no longer fails a run.
      - With ``existing_pacemaker``, an IPv4 VIP has its subnet's prefix, as from
        IPaddr2. A run converts the served ones without a lost packet.
      - With these engines, a deleted policy rule, route or table is back within 5
        s instead of 30 s. So is an interface that cloudvip configures and that somebody
        has set down. Stop ``cloudvip-interfaces.timer`` to prevent that, as before.
      - '``keepalived.conf`` has no ``track_interface``, and the key ``tracked`` of
        the filter ``keepalived_instances`` is empty. The agent watches the links.'
      - systemd restarts a health service that has hung for a minute.
      release_summary: 'A release of fixes. Run ``site.yml`` to upgrade, and load
        the new ``alerts.yml``. **Check the security rules that you have added on
        the advice of 0.7.0**, because some were far too wide. **Routers should be
        upgraded**: in 0.7.0, one detached POD or lost link could stop all VIPs of
        its group. Now each VIP is served or pending by itself.'
      security_fixes:
      - The security rules that 0.7.0 advised could be far too wide. Check the rules
        that you have added on its advice. Those for ``cloudvip_sync_connections``
        could let customers reach every host behind the routers, and some opened a
        VCN's default list to ``0.0.0.0/0``. The advice now admits only traffic that
        the inventory declares.
    fragments:
    - existing-pacemaker.yml
    - idle-nodes.yml
    - pending-vips.yml
    - security-advice.yml
    - summary.yml
    - traps.yml
    release_date: '2027-01-05'
