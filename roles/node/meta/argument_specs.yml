---
argument_specs:
  preflight:
    short_description: Check the inventory and gather the node's interfaces
    description:
      - Validates the inventory before it connects to any node.
    author: The cloudvip authors
    version_added: "0.1.0"
    options:
      node_cluster: &cluster
        description: Name of the cluster. By default C(cloudvip_cluster), or else the name of its inventory group below C(cloudvip).
        type: str
      node_nodes: &nodes
        description: The cluster's nodes by inventory name.
        type: list
        elements: str
      node_absent_nodes: &absent_nodes
        description: Nodes of the cluster that are down, by inventory name. The run goes on without them, and they stay members.
        type: list
        elements: str
        version_added: "0.2.0"
      node_vips: &vips
        description: The VIPs, each with a C(name), an C(address) and a C(prefix). The manual's page on the inventory has all keys.
        type: raw
      node_applies_settings:
        description: Whether the same run applies the VIPs and the settings. Otherwise they are not validated.
        type: bool
        default: true
        version_added: "0.10.0"
      <<: &settings
        # begin of what `make reference` writes from plugins/plugin_utils/_base/settings.py
        node_engine:
          description: >-
            The program that decides which node serves a VIP group: `pacemaker`, `keepalived`, `external` or `existing_pacemaker`.
          type: str
          default: "pacemaker"
        node_cloud:
          description: >-
            The cloud in which the cluster runs, V(command) for any other provider, or V(none) for a plain network.
          type: str
          default: "oci"
        node_command:
          description: >-
            The absolute path on the controller of the script that moves VIPs.
          type: str
          default: ""
        node_command_secrets:
          description: >-
            The script's environment variables.
          type: raw
          default: {}
        node_command_node_id:
          description: >-
            The provider's ID or name of this node.
          type: str
          default: ""
        node_command_packages:
          description: >-
            The packages that the script needs.
          type: raw
          default: []
        node_command_timeout:
          description: >-
            The seconds that the script may take to claim one VIP.
          type: int
          default: 20
        node_command_rate_limit:
          description: >-
            The provider's limit of API requests per hour.
          type: int
          default: 3600
        node_profile:
          description: >-
            How quickly the cluster fails over when a node stops responding. One of V(fast), V(balanced), V(tolerant).
          type: str
          default: "balanced"
        node_interface:
          description: >-
            The interface by which the nodes talk to each other, such as a heartbeat link. Each node may have its own. By default, a running
            cluster keeps its interface. A new one takes that of the default route, or that of a VIP if there is no default route or the nodes
            have equal addresses there. In Oracle Cloud, AWS and OpenStack, it is always the primary interface.
          type: str
          default: ""
        node_linger:
          description: >-
            Whether the old holder of a VIP group without services goes on answering for 30 seconds after a planned stop, which bridges a slow
            cloud in a planned move.
          type: bool
          default: true
        node_give_way:
          description: >-
            Whether a holder at which a VIP has all its ports closed, or forwards nothing, moves the group to a healthier node, within the
            limit of voluntary moves. A holder that dies fails over in any case.
          type: bool
          default: true
        node_failback_delay:
          description: >-
            Seconds for which a group's C(preferred_node) has to be healthy before the group moves back there. V(0) turns failback off.
          type: int
          default: 0
        node_sync_connections:
          description: >-
            Whether routers synchronise their connection tracking with conntrackd, so that connections through SNAT or a stateful firewall
            survive a failover.
          type: bool
          default: false
        node_log_drops:
          description: >-
            Whether routers log the packets that a network's filter, C(isolated) or the check of the source drops, with the network's name and
            at a limited rate.
          type: bool
          default: false
        node_forwarding:
          description: >-
            The traffic that the firewall of routers forwards. V(routed) is IPv4 between the routed interfaces, and V(all) is everything that
            a node forwards. With V(own), the nodes route, and your own firewall rules say what is forwarded. With V(none), the nodes do not
            become routers. V(auto) is V(routed) for a cluster with PODs, or with a VIP that has routes, networks, snat or isolated, but
            V(own) on a node whose rules forward between the VIPs' interfaces already. It is refused if only a group's VIPs in several subnets
            suggest routers, if it would change what the routers forward now, or if their firewall cannot be tried on a copy. One of V(auto),
            V(routed), V(all), V(own), V(none).
          type: str
          default: "auto"
        node_pods:
          description: >-
            VIPs for which the playbook attaches VNICs. The same as O(node_vips), and each also has C(subnet_id), the OCID of its subnet.
          type: raw
          default: []
        node_generated_vips:
          description: >-
            VIPs that a program such as Terraform has written into the inventory. The cluster has them in addition to O(node_vips), where an
            entry with the same name or address replaces a generated one.
          type: raw
          default: []
        node_generated_pods:
          description: >-
            PODs that a program has written into the inventory, in addition to O(node_pods), where an entry with the same name or address
            replaces a generated one.
          type: raw
          default: []
        node_fencing:
          description: >-
            How the cluster fences (powers off) an unresponsive node. V(none) is for clusters that serve only VIPs. With V(oci), V(openstack)
            or V(aws), the other nodes stop its instance in that cloud. With V(devices), they run a fence agent of the distribution, see
            O(node_fence_device).
          type: str
          default: "none"
        node_fence_device:
          description: >-
            The fence device of this node, with C(cloudvip_fencing=devices). C(agent) is a fence agent, such as C(fence_ipmilan), and
            C(options) are its parameters. Set C(cloudvip_fence_device) in the inventory, so that each node has its own.
          type: raw
          default: {}
        node_fencing_cloud:
          description: >-
            The cloud in C(clouds.yaml) with the application credential with which the nodes fence each other. Only with
            C(cloudvip_fencing=openstack), which needs it.
          type: str
          default: ""
        node_fencing_tag:
          description: >-
            A defined tag that the instances of all nodes have, as C(NAMESPACE.KEY=VALUE). The nodes may then stop only instances with this
            tag. Oracle's documentation says that a tag cannot limit this permission. A compartment for the cluster alone, with
            C(cloudvip_fencing_scope=compartment), is the sure way.
          type: str
          default: ""
        node_fencing_scope:
          description: >-
            The machines that fencing may permit a node to stop. A run refuses a permission that goes further. In Oracle Cloud, fencing
            without a tag needs V(compartment), or V(tenancy) in the root compartment. In OpenStack, a credential for all servers needs
            V(project). One of V(nodes), V(compartment), V(tenancy), V(project).
          type: str
          default: "nodes"
        node_quorum_device:
          description: >-
            A host of the inventory, outside of the cluster, that runs corosync-qnetd and decides which half keeps quorum in an even split.
            Only for clusters with an even number of nodes.
          type: str
          default: ""
        node_elector:
          description: >-
            Only for the engine V(external). A URL that answers 200 on the node that is to serve the VIPs, and anything else on the others. It
            has to name the node itself, so each node may have its own. The default is Patroni's; in a standby cluster, use C(/leader) in
            place of C(/primary). Empty if your own program calls C(cloudvip claim) and C(cloudvip release) on the nodes.
          type: str
          default: "http://127.0.0.1:8008/primary"
        node_elector_tls:
          description: >-
            For an elector with https. C(cafile) is the CA bundle that verifies it, by default the system's. C(certfile) and C(keyfile) are a
            client certificate. All three are paths on the nodes. C(server_name) is the name in its certificate, if that is not the host of
            the URL. Each node may have its own.
          type: raw
          default: {}
        node_checks:
          description: >-
            Health checks that a node must pass to hold a VIP group. Each has a C(name) and a C(type), which decides its other keys. C(tcp)
            needs C(port) and has C(host), 127.0.0.1 by default. C(http) needs C(url), which begins with http://, and has C(status), 200 by
            default. C(process) needs C(process), the name of an executable. C(script) needs C(command), an absolute path with arguments. It
            runs without a shell. All have C(interval), 2 seconds by default, and C(timeout), 1 second by default. C(fall) and C(rise), 2 by
            default, say how often in a row a check must fail or pass to count.
          type: raw
          default: []
        node_notify:
          description: >-
            Notification hooks for events such as a VIP move. Each entry has C(command), an absolute path with arguments, C(url), to which the
            node sends JSON, or C(topic), the OCID of a topic of OCI Notifications. C(on) lists the events, some of C(moved), C(released),
            C(let_go), C(stayed), C(flapping), C(taken), C(missing), C(restored), C(lost), C(left), C(fenced), C(returned), C(maintenance_on)
            and C(maintenance_off). By default all but C(released), C(let_go) and the last two.
          type: raw
          default: []
        node_services:
          description: >-
            Services that run on the holder of a VIP group. They start in this order after the VIPs, and stop in the reverse before them. Each
            has a C(name) and a C(unit) of systemd. With fencing, an OCF C(agent) with C(options) can take the place of a unit. C(group) is
            the VIP group, by default C(main). With C(essential=false), the VIPs stay where they are if the service fails. With fencing, a
            service starts only when a lost holder is off, unless it has C(may_run_twice=true). A unit may have a C(check), a health check
            that counts only where the service runs. C(test) is a command that shows whether the service could start on a standby. C(files)
            must be equal on all nodes. An agent may have C(timeouts).
          type: raw
          default: []
        node_virtual_router_ids:
          description: >-
            For each VIP group by name, the id of its virtual router, 1 to 255. Needed only if another router in the subnet already uses the
            id that follows from the names of cluster and group. Only for the engine keepalived.
          type: raw
          default: {}
        # end of what `make reference` writes
      node_metadata_url:
        description: Base address of the metadata service of Oracle Cloud.
        type: str
        default: http://169.254.169.254/opc/v2
      node_openstack_metadata_url:
        description: Base address of the metadata service of OpenStack.
        type: str
        default: http://169.254.169.254/openstack/latest
        version_added: "0.2.0"
  fit:
    short_description: Check the VIPs against the nodes' interfaces
    description:
      - Run it after C(preflight) has run on all nodes, and before anything is changed. Skips PODs that have no VNICs yet.
      - With the engine keepalived, two clusters of a run may not use the same virtual router id in the same subnet.
      - Stores the model as C(model) does, so a cluster without PODs does not need that entry point.
    author: The cloudvip authors
    version_added: "0.1.0"
    options:
      <<: &checked
        node_cluster: *cluster
        node_nodes: *nodes
        node_absent_nodes: *absent_nodes
        node_vips: *vips
        <<: *settings
      node_leaving_node:
        description: A node that the same run removes from the cluster. Any other one that runs keepalived has to be in the inventory.
        type: str
        default: ""
        version_added: "0.2.0"
      node_tears_down:
        description: Whether the same run removes the whole cluster. The nodes' stored model then replaces an inventory with mistakes.
        type: bool
        default: false
        version_added: "0.9.0"
  only_vips:
    short_description: Refuse changes of a cluster that are not about its VIPs
    description:
      - Run it after C(fit), before a playbook that changes only VIPs and PODs.
    author: The cloudvip authors
    version_added: "0.2.0"
    options:
      node_cluster: *cluster
      node_nodes: *nodes
      node_absent_nodes: *absent_nodes
  model:
    short_description: Check new PODs against the nodes' interfaces and build the model
    description:
      - Run it after C(preflight), and after the VNICs of the PODs have been attached.
      - Stores the model, which all other roles read, in the fact C(node_built_model) of the cluster's first node.
    author: The cloudvip authors
    version_added: "0.1.0"
    options: *checked
  running:
    short_description: Build the model of the VIPs that are configured on the nodes
    description:
      - Changes nothing, and does not fail.
      - Registers C(node_running) on the cluster's first node, with C(model), or with the reason why there is none in C(problem).
    author: The cloudvip authors
    version_added: "0.3.0"
    options: *checked
  installed:
    short_description: Keep the nodes' health checks, services and hooks if the inventory has a mistake in them
    description:
      - Sets C(cloudvip_checks), C(cloudvip_services) or C(cloudvip_notify) to the list that the cluster's first node has, for the rest of the run.
    author: The cloudvip authors
    version_added: "0.10.0"
    options: *checked
  neighbours:
    short_description: Refuse addresses that another device has in a plain network
    description:
      - Run it after C(model). The first node probes for the addresses by ARP and neighbour solicitation.
    author: The cloudvip authors
    version_added: "0.1.0"
    options:
      node_nodes: *nodes
      node_absent_nodes: *absent_nodes
      node_model: &model
        description: The cluster's model, which C(tasks_from=model) builds.
        type: dict
  forwarding:
    short_description: Let a cluster of routers forward packets
    description:
      - The part of C(main) that new interfaces need.
    author: The cloudvip authors
    version_added: "0.2.0"
    options:
      node_model: *model
      node_keep_settings: &keep_settings
        description: Whether to only add kernel settings, and to leave it to C(prune) to remove the others. The playbooks set it.
        type: bool
        default: false
        version_added: "0.4.0"
  prune:
    short_description: Remove the kernel settings that only the previous configuration needed
    description:
      - Run it after C(main) or C(forwarding), when the engine has switched.
    author: The cloudvip authors
    version_added: "0.4.0"
    options:
      node_model: *model
      node_keep_settings: *keep_settings
  main:
    short_description: Install base packages, synchronise the time, enable forwarding, and protect the engines from automatic updates
    description:
      - Sets up the prerequisites of the other roles on every node.
      - Keeps C(needrestart), C(unattended-upgrades) and C(dnf-automatic) from restarting the engines on all nodes at once.
      - Keeps Oracle's C(ocid) from configuring addresses, unless an address depends on that.
      - The nodes of a cluster of routers forward packets.
    author: The cloudvip authors
    version_added: "0.1.0"
    options:
      node_model: *model
      node_keep_settings: *keep_settings
      node_packages:
        description: Packages to install on every node. By default those that the other roles need.
        type: list
        elements: str
      node_time_sync:
        description: Install and enable chrony, unless another service keeps the clock right. The cloud refuses a clock that is five minutes off.
        type: bool
        default: true
  without_vips:
    short_description: Build the model of a cluster that is to be removed
    description:
      - Run it after C(fit), instead of C(model).
    author: The cloudvip authors
    version_added: "0.2.0"
    options:
      node_nodes: *nodes
      node_absent_nodes: *absent_nodes
  remove:
    short_description: Remove the settings for the kernel and for automatic updates
    description:
      - Puts back the files that the role has replaced. A router stops forwarding, and the kernel keeps its other settings until the next boot.
      - Packages and the time service stay.
    author: The cloudvip authors
    version_added: "0.2.0"
