---
minor_changes:
  - The verdict asks Pacemaker's scheduler and fencer, the kernel's routing, and what the roles have declared. So it finds a ban
    on services, a missing fence device, a disabled unit, a missing file and a table of connections that is nearly full.
  - >-
    ``status.yml`` and ``doctor.yml`` compare routes, public addresses, address pairs and security groups with the inventory.
    Without a login to the cloud, they say what they have not examined.
  - A node that could claim a group but not serve it is the last choice, and gives the group to one that can.
  - The metrics ``cloudvip_defects`` and ``cloudvip_connection_table_usage_ratio``, each with an alert.
  - >-
    ``lab sweep`` undoes each thing that a cluster has been given, and tests the verdict.
breaking_changes:
  - A planned move and an update refuse a target that lacks the holder's connections. ``cloudvip move --force`` and
    ``move_force`` insist. A run fails if conntrackd does not answer.
bugfixes:
  - A healthy cluster prints no warning in the seconds after a move.
  - A run has Pacemaker probe a node again that has booted without the resource agent. It never took over afterwards.
