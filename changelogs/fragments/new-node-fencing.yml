---
bugfixes:
  - >-
    With fencing, a busy node that had been added or replaced started the VIPs only after the dead holder was fenced, at least ten seconds late
    in a pair. Pacemaker had not read the cluster's properties there. On nodes that an older version has added, restart Pacemaker once.
