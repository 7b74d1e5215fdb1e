---
minor_changes:
  - With the new setting ``cloudvip_failback_delay``, a VIP group moves back to its ``preferred_node`` after that node has been
    healthy for so many seconds. This works with Pacemaker and keepalived, is a planned move, and counts against the limit of
    voluntary moves. A group that you have moved stays where it is, unless you pass ``cloudvip move --temporary``.
    ``keepalived_preempt_delay`` works as before, but cannot be combined with the new setting.
