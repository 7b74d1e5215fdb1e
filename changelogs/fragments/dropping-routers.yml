---
bugfixes:
  - >-
    A router whose source/destination check is on again, as after an ``apply`` of Terraform, would not take over. ``cloudvip move`` and the playbooks
    refuse it, ``cloudvip doctor`` fails, and a holder gives way within about a minute. In Oracle Cloud, a move to such a node stopped all routed
    traffic; in AWS, the holder kept the group. The check of an interface that routes nothing is no longer reported.
  - >-
    A router whose kernel does not route one of the ``networks`` would not take over, unless a route or rule of yours names that network. Neither
    would a standby router whose connection table is full.
minor_changes:
  - The metric ``cloudvip_defects`` also counts the defects for which a node gives way, so ``CloudvipNotAllIsWell`` reports one such node of three.
