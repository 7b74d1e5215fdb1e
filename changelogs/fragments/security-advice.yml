---
security_fixes:
  - >-
    The security rules that 0.7.0 advised could be far too wide. Check the rules that you have added on its advice. Those for
    ``cloudvip_sync_connections`` could let customers reach every host behind the routers, and some opened a VCN's default list to
    ``0.0.0.0/0``. The advice now admits only traffic that the inventory declares.
minor_changes:
  - A run says when ``ports`` on a router's VIP also admit clients to the hosts beyond the routers.
  - A run says when new ``ports`` come before the bans of firewalld's zones, which lasts until firewalld is reloaded.
  - No remedy deletes a constraint, a route, a cloud object or a file of yours, or takes a VIP from a node that serves it.
bugfixes:
  - A security list that the controller may not read is untested, and no longer ends ``site.yml``.
  - Security rules fail ``site.yml`` only for traffic that the inventory declares, and never refuse a forced move.
  - The verdict finds a synchronised NAT pair whose answers only a security group admits, and OpenStack routers without address pairs.
  - Rules for Pacemaker's own ports, and rules that name a deleted group, no longer count as admitting clients.
  - In OpenStack, nodes with a stateless security group are refused before anything changes.
