---
minor_changes:
  - >-
    A node that has missed a change learns it from its peers. Its ``doctor`` and ``status`` fail until ``site.yml`` has updated it, it is the
    engine's last choice, and the metric ``cloudvip_out_of_date`` is 1. ``config.json`` and ``status --json`` have the new key ``generation``.
  - The service ``cloudvip-health`` runs on every node with keepalived or Pacemaker, not only on routers.
bugfixes:
  - A node that had missed the split, the renaming or the removal of a VIP group took VIPs that another node served.
