---
minor_changes:
  - A service in ``cloudvip_services`` can have a ``check`` of its own. It counts only where the service runs, and only after it has passed there.
bugfixes:
  - A health check that passes only on the holder, beside a service or through a VIP is refused, because no node could take over.
  - The checks of keepalived are tried by starting the program as their user, which fapolicyd may forbid.
security_fixes:
  - A run refuses a check script that root runs if others than root may change it. Checks that are in force keep running.
