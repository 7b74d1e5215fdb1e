---
minor_changes:
  - >-
    ``cloudvip status`` and the journal say why a holder with a failed VIP keeps its group. In the JSON, the key is
    ``stays_because``.
  - A holder that is out of date gives way to a node that has the change.
  - The history names a shutdown or maintenance as the reason of a move, and the remedy for a lost quorum names the nodes.
bugfixes:
  - >-
    A holder that has lost one VIP no longer hands the others to a standby that is out of date, closes their ports, or cannot
    reach the cloud's API. An out-of-date router could send packets to the wrong customer.
  - A holder that cannot reach the cloud's API hands a failed VIP over as soon as a standby can serve it.
  - A standby to which the cloud has refused a VIP gets another try after ten minutes.
  - With Pacemaker, the VIPs of a node that has died during a split are claimed within seconds of the split's end.
  - With Pacemaker, a node takes no VIP from another while it cannot tell whether it has quorum.
  - With keepalived, the master claims its VIPs again after a split, also if the cloud does not say where they are.
  - A run refuses to change a Pacemaker cluster that absent nodes have left without quorum, instead of failing halfway.
