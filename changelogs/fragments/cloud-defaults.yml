---
bugfixes:
  - >-
    The question of ``teardown.yml`` listed only the inventory's VIPs, although a teardown also deletes the cluster's other VIPs and their
    public IPs. It now shows the cloud's plan.
breaking_changes:
  - >-
    ``cloudvip_teardown`` counts only on the command line, and an inventory with ``cloudvip_removed_node`` or ``move_force: true`` is refused
    by the playbook that would obey it. Pass these variables with ``-e``.
  - >-
    In AWS, a run refuses a node with a secondary address of yours that only cloud-init or nm-cloud-setup configures, because the node would
    lose it at the next boot. This was a warning. Put the address into a network file of your own, or unassign it.
