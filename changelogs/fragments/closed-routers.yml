---
security_fixes:
  - Routers forward no packet without its SNAT and isolation when the rules are flushed, when ``nft`` fails, when a flow began
    before its route, or after a teardown.
  - Customers cannot reach the cluster's ports in a node's name, and the internet cannot reach those of a NAT pair.
  - The firewall of new routers is opened only for IPv4 between the routed interfaces. Set ``cloudvip_forwarding`` to ``routed``
    to narrow that of routers that stand, or to ``all`` for the former rule.
bugfixes:
  - A flush of nftables resets no connections, with Linux 5.12 and newer.
  - A connection that is older than its timeout keeps that timeout in a failover.
  - conntrackd is started so that SELinux leaves it unconfined, and without a keyword that Enterprise Linux 8 lacks.
  - Forwarding is switched on for each interface of a router, also if new interfaces begin without it.
  - The cluster's ports stay open while ufw is enabled or reloaded.
  - firewalld's reverse-path check no longer drops the packets to an IPv6 VIP on a second interface.
