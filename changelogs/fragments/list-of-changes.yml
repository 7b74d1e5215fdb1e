---
minor_changes:
  - With any callback, ``site.yml`` and ``vips.yml`` end with the list of the changes in the inventory, in the cloud and on the nodes, also with
    ``--check``. The list is the fact ``cloudvip_changes``, and goes to ``set_stats``.
  - The callback ``cloudvip.ha.summary`` repeats that list, and adds the changed tasks of other plays.
  - The plays of ``site.yml`` are numbered. A slow change in the cloud and a slow trial of a check say what they wait for.
bugfixes:
  - keepalived - on a node without keepalived, ``--check --diff`` shows the VRRP timers of the release that a run would install.
