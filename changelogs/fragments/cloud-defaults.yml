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
  - >-
    ``cloudvip_fencing: oci`` let the nodes stop every instance in their compartment. A run now refuses that, also for a running cluster, unless
    ``cloudvip_fencing_tag`` limits it. To keep it, write ``cloudvip_fencing_scope: compartment``, or ``tenancy`` in the root compartment.
  - >-
    In OpenStack, a run refuses a fencing credential whose access rules permit actions on every server, as the manual's did. Create one
    whose rules name the nodes, with the command in the refusal, or write ``cloudvip_fencing_scope: project``.
