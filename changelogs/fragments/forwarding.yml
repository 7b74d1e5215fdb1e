---
security_fixes:
  - >-
    A proxy or a server with VIPs of one group in several subnets became a router without being asked, and forwarded from
    the outer subnet into the inner one, past the firewall's default policy. Check such clusters.
breaking_changes:
  - >-
    A cluster with VIPs of one group in several subnets, and without PODs, ``routes``, ``networks``, ``snat`` or ``isolated``, is refused
    until the inventory has ``cloudvip_forwarding: routed`` for routers, or ``cloudvip_forwarding: none`` for a proxy or a server.
    A running cluster goes on as it is until then.
  - >-
    Routers whose firewall forwards everything, as those of 0.2.0 and earlier do, are refused until the inventory has
    ``cloudvip_forwarding: all`` to keep that, or ``routed`` to narrow it. They used to get a warning.
  - >-
    The reverse-path filter is no longer loosened on all interfaces, but only on the VIPs' interfaces and a router's first one, and not at all
    on a node with one interface. The other interfaces get your distribution's setting back at the next boot. If asymmetric routes of your own
    rely on the loose filter, set ``rp_filter = 2`` for their interfaces in a file of yours in ``/etc/sysctl.d``.
bugfixes:
  - >-
    A former router went on forwarding until its next boot if it had a bridge or a tunnel, or if ``cloudvip_forwarding`` was not ``none``.
    It now stops at once, while containers and VPNs keep their forwarding.
