---
minor_changes:
  - The new setting ``cloudvip_give_way`` switches off that a holder which cannot serve a VIP group moves it to a healthier node.
  - The new event ``stayed``, the metric ``cloudvip_group_stuck`` and the alert ``CloudvipGroupStuck`` report a holder that cannot
    serve a group and does not give way. Hooks without ``on`` get the event.
bugfixes:
  - A defect that followed the VIP moved a group for ever. A group now gives way at most three times in an hour, and then with
    pauses of up to four hours. The count holds for the whole cluster and survives reboots.
  - A holder no longer gives way because a run has reached a standby first, or to a standby whose probes time out.
  - With Pacemaker, the nodes see each other's health also when their clocks differ.
