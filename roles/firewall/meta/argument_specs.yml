---
argument_specs:
  main:
    short_description: Open the cluster's ports to its nodes, and the VIPs' ports to their clients
    description:
      - Opens the ports of the cluster's engine. While the other engine still runs on the node, its ports stay open too.
      - Opens the C(ports) of each VIP on all nodes, at the VIP's address and for the networks in C(from). Your bans keep their effect.
      - On routers, the firewall also allows the forwarded traffic that C(cloudvip_forwarding) selects.
    author: The cloudvip authors
    version_added: "0.1.0"
    options: &options
      firewall_model:
        description: The cluster's model, which the role P(cloudvip.ha.node#role) builds.
        type: dict
      firewall_provider:
        description:
          - The firewall that gets the rules.
          - With V(auto), M(cloudvip.ha.packet_filter) finds out which firewall the node uses. A node without one stays open, and the
            run says so.
          - With V(firewalld), the role installs firewalld where it is missing. With V(none), the role changes nothing.
          - With V(ufw), the role writes its rules even if ufw is not enabled yet. It never enables it.
        type: str
        choices: [auto, firewalld, nftables, iptables, ufw, none]
        default: auto
      firewall_pcs:
        description: Open the port of C(pcsd) to the nodes as well. By default true if C(pacemaker_pcs_password) is set.
        type: bool
        default: false
        version_added: "0.2.0"
      firewall_keep_open:
        description: Whether C(main) only adds rules, and leaves it to C(close) to remove peers, ports and interfaces. The playbooks set it.
        type: bool
        default: false
        version_added: "0.4.0"
  close:
    short_description: Remove the rules that only the previous configuration needed
    description:
      - Run it after C(main), when the engine has switched. Does nothing if C(main) has kept nothing open.
    author: The cloudvip authors
    version_added: "0.1.0"
    options: *options
  remove:
    short_description: Remove the rules that the role has added
    description:
      - All other rules stay, and so does firewalld.
      - Looks in every firewall to which the role may have added rules, even if the node uses another one now.
    author: The cloudvip authors
    version_added: "0.1.0"
