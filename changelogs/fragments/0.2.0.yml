---
release_summary: >-
  Services and routers behind the VIPs, fencing, planned moves without a gap, OpenStack and AWS. Inventories and clusters of
  0.1.0 keep working. To upgrade, run ``site.yml``; it moves no VIP.
major_changes:
  - "``cloudvip_services`` lists services and disks that run where their VIP group is."
  - >-
    ``cloudvip_fencing`` switches off a silent node in Oracle Cloud, OpenStack or AWS, or with the distribution's fence agents.
    ``cloudvip_quorum_device`` lets a host outside of the cluster decide a split brain.
  - >-
    A planned move of a group without services has no gap, because the old holder goes on answering for 30 seconds. See
    ``playbooks/move.yml`` and ``cloudvip move``.
  - >-
    For routers, a VIP's ``networks`` are lasting routes to customers, ``snat`` translates, and ``isolated`` keeps customers apart.
    With ``cloudvip_sync_connections``, connections survive a failover.
  - "``cloudvip_cloud: openstack`` builds clusters in OpenStack. The controller needs openstacksdk."
  - >-
    ``cloudvip_cloud: aws`` moves secondary addresses, routes and Elastic IPs, also between zones. It has not run in a real account.
    The controller needs boto3.
  - "With ``cloudvip_engine: external``, the VIPs follow another election, such as Patroni's."
  - >-
    New playbooks change only the VIPs (``vips``), update packages node by node (``update``), measure a failover (``drill``), show
    past moves (``history``), and remove a node (``remove_node``) or a cluster (``teardown``).
minor_changes:
  - "``cloudvip_notify`` tells web hooks, OCI topics and commands of moves. ``cloudvip_metrics`` writes metrics for Prometheus."
  - "``cloudvip_absent_nodes`` lets a run change a cluster while nodes are down."
  - A run tries a new program and configuration on all nodes before it switches any, and ends with what it has changed and a verdict.
  - A cluster that fails no longer ends the run for the others.
  - A holder that reboots moves its groups away before its servers stop.
  - "``status.yml`` shows services and the version that the nodes run. ``cloudvip doctor`` checks more, such as quorum and hooks."
  - The role ``firewall`` opens ufw. The role ``pacemaker`` can install crmsh, or let pcs command the other nodes.
  - In a plain network, all subnets of an interface count, and a VIP outside of them is served where it names its ``interface``.
  - Each list of the inventory has a stated limit, such as 1000 VIPs for a cluster.
  - >-
    The upgrade sets ``arp_ignore`` and ``arp_announce`` on interfaces with VIPs in plain networks and OpenStack, unless
    ``cloudvip_linger`` is false. Routers get ``nf_conntrack_tcp_be_liberal=1``.
  - >-
    ``site.yml`` fails if no second node would take over. ``status.yml`` ends with 0 only if all is well, and ``cloudvip status`` only
    if the node would take over; with ``--json`` it still ends with 0.
  - The first run after the upgrade plays every task once. Later runs skip what a node has already.
security_fixes:
  - A file gets its final mode when it is created, and ``--diff`` does not show a file that not everybody may read.
  - Refusals and the journal no longer show passwords, the URL of a web hook, or the arguments of a hook's command.
  - A run refuses a check script that root runs if others may change it.
  - The history follows no link in the directory of Pacemaker's alerts.
bugfixes:
  - After a split pair had healed and the holder died, the other node refused to take over for up to ten minutes.
  - After a power cut in a pair with Pacemaker, the other node sometimes took over a second late.
  - A health check of keepalived could fail on a busy node, and take the VIPs off all nodes at once.
  - A health check that can pass only on the holder is refused, as are Pacemaker properties with which a group would not fail over.
  - keepalived could stay a deaf backup after an interface was made anew.
  - In a plain network, VIPs work on VLANs that share a MAC address, and on bonds and bridges that change theirs.
  - In a plain network with some hundred VIPs, a standby missed the holder's answers.
  - A node whose elector is silent releases its VIPs as soon as another node has them. A paused or slow Patroni no longer loses them.
  - Somebody else's keepalived, corosync or Pacemaker is refused before anything changes.
  - A node that was deleted from the inventory while it ran tried to take the VIPs. Such a run is refused.
  - Removing a cluster or a node puts back what was there, and deletes nobody else's files.
  - "``fence_cloudvip`` does not switch off a node in maintenance, and keeps trying while the cloud's API is down."
  - With ansible-core before 2.19, nodes in Oracle Cloud refused their configuration.
  - With firewalld, a run failed if one node left and another one came.
  - Wrong inputs of a role, values of an unexpected type and damaged files on a node are refused with their cause, before anything changes.
