---
minor_changes:
  - lab - Oracle Cloud enforces egress rules, stateless rules, source ports, types of ICMP and rules for IPv6. A subnet of a topology
    takes ``egress`` and ``default_rules``, and a rule takes ``stateless`` and ``source_ports``. A rule for ``0.0.0.0/0`` no longer
    admits IPv6. Labs that an earlier version has saved cannot be restored.
  - lab - the routers of the topologies ``vrouters``, ``customers`` and ``nat`` are behind security rules that admit only their traffic.
  - lab - Oracle Cloud omits fields as the real API does. Releases up to 0.3.0 need ``lab api add --effect all_fields``.
