---
bugfixes:
  - >-
    A run that renames, splits or merges VIP groups keeps each VIP and its services on their holder, with every engine. keepalived elected
    a holder for each new group, and for a group with another virtual router id.
  - A group that you have moved by hand does not fail back because a run has renamed or split it.
  - Pacemaker restarted an adopted VIP group at the next change of its VIPs, and could start it on another node.
minor_changes:
  - >-
    A run refuses to put VIPs into one group while different nodes serve them, and prints the move to make first. It used to move and
    interrupt them.
  - The fact ``cloudvip_vnic`` has the node's ``claims``, and the module ``pacemaker_cib`` has the option ``running``.
