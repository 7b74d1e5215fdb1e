---
bugfixes:
  - If ``pacemaker_token`` and ``pacemaker_consensus`` add up to 1 s or less, a run raises the consensus timeout until they exceed it. A node that
    froze during a claim could take the VIPs back from its successor. The profiles' timers do not change.
