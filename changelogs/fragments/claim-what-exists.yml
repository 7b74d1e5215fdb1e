---
minor_changes:
  - The new events ``taken``, ``missing`` and ``restored`` say that somebody has moved, detached or deleted a VIP, and
    that it is back. Hooks without ``on`` get them.
  - The metric ``cloudvip_group_pending_vips`` and the alert ``CloudvipVipPending`` show a VIP that its holder cannot
    serve. Load the new alerts, because a deleted VIP no longer fires ``CloudvipNoSecondNode``.
bugfixes:
  - A deleted private IP, route or route table, or a released Elastic IP, no longer costs the whole group at the next
    failover. It stays pending, is reported, and is claimed when it exists again.
  - A VIP that somebody has detached is taken back every time, and without a failover even if it is the only one of its
    group.
  - In AWS, a split pair without fencing no longer takes its VIPs in turns during the six minutes after a claim.
