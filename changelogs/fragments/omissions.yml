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
  - >-
    A VIP, POD or service that the cluster serves is no longer removed by deleting its line, and the run is refused. Keep the line for one
    run, with ``state: absent``. To change a VIP's address or a service's unit, list the old one as absent.
  - >-
    A running cluster's ``cloudvip_engine``, ``cloudvip_cloud``, ``cloudvip_fencing`` and ``cloudvip_elector``, and a VIP's ``snat`` and
    ``isolated``, no longer return to their defaults when their line is missing, and the run is refused. Write the new value, such as
    ``cloudvip_fencing: none`` or ``isolated: false``. Routers whose VIP group is split so that they would stop forwarding need
    ``cloudvip_forwarding: none``.
  - >-
    A variable of cloudvip, or a key within it, that stands twice in one file is refused. Merge the two. If you have followed both the example
    with nginx and the Terraform page's "Add a VIP", ``group_vars/first.yml`` has two lists ``cloudvip_vips``.
