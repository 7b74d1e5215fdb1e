---
minor_changes:
  - The playbooks ``move`` and ``drill`` lock the cluster too. ``-e cloudvip_break_lock`` takes the lock of a run that hangs.
bugfixes:
  - The lock of a cluster is a lease on all nodes, which the run renews. It lapsed during a long task on another node and in a reboot,
    and with a long ``ControlPersist`` a failed run blocked other controllers for half an hour.
  - A run that has lost the lock stops, also if the run that took it has ended.
  - A run removes peers, ports and interfaces from the firewall, kernel settings from their file, and statements from a policy in Oracle Cloud
    only when the cluster has switched. A run whose trial failed had closed the interface of an absent POD while its VIP was served.
  - pacemaker role - a run refuses to remove a node and add another, or to change the quorum device together with the nodes, and names the
    runs to make instead. The cluster could not fail over for minutes.
