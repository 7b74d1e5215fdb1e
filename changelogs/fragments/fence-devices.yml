---
minor_changes:
  - >-
    With ``cloudvip_fencing: devices``, the nodes fence each other with the distribution's agents, such as ``fence_ipmilan``. So a disk
    or a database can follow a VIP in a plain network.
