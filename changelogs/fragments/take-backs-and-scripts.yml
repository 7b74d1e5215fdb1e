---
minor_changes:
  - The ``locate`` of a script for ``cloudvip_command`` may print ``gone`` for a deleted address. The script for Hetzner does.
  - A holder takes a VIP back every ten minutes from a machine that keeps taking it, and no longer stops after three times.
bugfixes:
  - A take-back that the cloud has refused is repeated by the next audit, instead of ten minutes later.
  - With ``cloudvip_command``, polling ``cloudvip status`` no longer makes a failover fail after one error of the hoster.
  - With ``cloudvip_command``, a deleted address no longer blocks moves and maintenance.
  - With ``cloudvip_command``, the exit status 78 for one VIP no longer costs the other VIPs of its group.
