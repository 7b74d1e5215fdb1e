---
bugfixes:
  - If a teardown or a change of engine was interrupted while an operator had stopped Pacemaker on one node, the other nodes
    stopped and disabled theirs. They now leave maintenance mode and fail over again.
  - After such an interruption, one failed command left Pacemaker in maintenance mode, or ``cloudvip-vrrp.service`` stopped. The
    node now tries again every 5 s.
