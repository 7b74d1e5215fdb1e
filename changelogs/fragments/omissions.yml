---
minor_changes:
  - >-
    A service is removed with ``state: absent``. Its unit is stopped on all nodes, and disabled unless it was enabled before the cluster took
    control of it.
breaking_changes:
  - >-
    An empty ``cloudvip_engine``, ``cloudvip_cloud``, ``cloudvip_fencing``, ``cloudvip_forwarding``, ``cloudvip_profile``, ``cloudvip_linger``,
    ``cloudvip_give_way`` or ``cloudvip_sync_connections`` is refused, and so is an empty ``state``, ``group``, ``snat``, ``isolated``,
    ``essential`` or ``protocol``. They used to get their defaults. Write the value, or delete the line.
