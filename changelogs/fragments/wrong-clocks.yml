---
bugfixes:
  - With Pacemaker, ``cloudvip move`` failed if the node's clock was a minute behind the DC's. If it was ahead, a killed move pinned
    the group for that long. The move's constraint now depends on a node attribute ``cloudvip-move-GROUP-*``, which expires after a
    minute by a timer.
  - With ``existing_pacemaker``, a peer's wrong clock could fail a restart during an outage of the cloud's API, or let it succeed
    although the peer had taken the VIPs.
  - In AWS, a node could release a group that it had just claimed, if its clock was set while EC2's reads were out of date.
  - In Oracle Cloud, setting the clock forward made a valid token count as expired.
