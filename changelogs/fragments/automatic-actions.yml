---
minor_changes:
  - The page ``docs/automatic-actions.md`` lists everything that a cluster does on its own, with its limit and its off switch.
  - Flap damping. A node gives a group up for a failing health check or service three times within a day, and after that at
    most once an hour. It is the last choice meanwhile, and ``cloudvip doctor`` and the journal say why.
    ``cloudvip reset-damping`` forgets the failures.
  - Fencing restarts a node three times within a day, and after that at most once an hour. A node in maintenance stays off.
bugfixes:
  - A holder no longer fights for ever with a person or a program that moves a whole VIP group, or a route in AWS, out of
    the cluster. It takes them back three times without a failover, and then reports a defect.
  - With ``keepalived_preempt_delay``, a preferred node that cannot claim a group no longer takes it back after every delay.
