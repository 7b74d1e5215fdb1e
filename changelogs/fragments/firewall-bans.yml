---
security_fixes:
  - >-
    A run lifted bans of the node's firewall. The rules for a VIP's ``ports`` and for a router went before them in an nftables chain that ends
    with ``drop`` or ``reject``, in firewalld, and before some bans in iptables. They now go behind the bans, and the next run moves them.
breaking_changes:
  - >-
    Your firewall's bans apply again to the VIPs' ports and to routed traffic. Before you upgrade, check that they ban nobody whom you serve.
  - >-
    A run is refused, and names your rule, if that rule and not the default policy or the final catch-all drops the traffic of a new node, closes
    a VIP's port to all clients, or cuts off a router's interface. Accept that traffic in a rule of your own before it. A ban that stands behind
    the catch-all is refused too; move it up.
  - >-
    If an nftables chain ends with a catch-all, the rules for ``ports`` and for a router are written into your file, before that line. If another
    tool rewrites the file, run the playbook after it.
  - >-
    firewalld is reloaded once if cloudvip's rules cannot get behind one of your bans otherwise. The module ``firewalld_policies`` no longer
    returns ``ports_before_zones``.
