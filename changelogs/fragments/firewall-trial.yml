---
major_changes:
  - >-
    The role ``firewall`` tries each change on a private copy of the node's rules. Clients that your rules admit already get
    no rule, so your limits and exceptions stay in charge.
minor_changes:
  - >-
    With ``cloudvip_forwarding: own``, the nodes route, and your own firewall rules say what is forwarded.
  - A firewall that filters outgoing packets is opened for the cluster's traffic.
  - The advice for the security rules of many customers with connection sync is a few rules for their ports.
breaking_changes:
  - >-
    With ``cloudvip_forwarding: auto``, routers whose own rules forward only a part of the traffic between the VIPs'
    interfaces are refused. Write ``own`` to have your rules govern, or ``routed`` to go on forwarding everything there.
  - >-
    With firewalld, the zone ``drop`` bans its sources from the VIPs' ports only if it had a source at the last run. Ban in
    the zone ``block``, or run ``site.yml`` after the first ban.
  - >-
    With firewalld 1 or 2, a router may be refused if it has a zone of yours for bans. Run the printed commands, which move
    its sources into the zone ``drop``.
security_fixes:
  - A run no longer opens a gateway that forwards only outwards, and no longer lifts a rate limit or a negated match.
  - >-
    In AWS and OpenStack, a security rule that names a group no longer lets a VIP's ``ports`` open the hosts beyond a router
    to everyone.
bugfixes:
  - firewalld starts after you have deleted a zone of yours, and the VIPs' ports stay open if their interface moves into ``drop``.
  - A chain for one interface that ends with ``drop``, and ``ufw deny from any``, are no longer refused.
  - The files that ``nft -I`` includes are found. A saved copy of cloudvip's own table is named, and no longer edited.
