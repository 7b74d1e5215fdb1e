---
major_changes:
  - Routers - a VIP's ``networks`` give every router a lasting route to each customer, ``snat`` translates what leaves into its subnet, and
    ``isolated`` keeps customers apart. With ``cloudvip_sync_connections``, connections through the routers survive a failover.
minor_changes:
  - Routers now have ``net.netfilter.nf_conntrack_tcp_be_liberal=1``, so that a stateful firewall does not stall connections during a move.
  - Drills can hold TCP connections open through the routers, and count those that survive. The lab delivers IPv6 packets.
