---
minor_changes:
  - The command ``cloudvip move`` has the target examine itself first, which takes a few seconds. It refuses a node with a failing
    health check, a refused permission, broken fencing or an old configuration, and a dead one. ``--force`` skips that.
  - In ``cloudvip status --json`` and ``doctor --json``, a failure that concerns only some VIP groups names them in ``groups``.
  - The playbook ``remove_node`` works while another node is in maintenance or out of date, if a fit node remains for each group.
bugfixes:
  - All playbooks judge a node in the same way, and their refusals name the cause and the remedy. ``move``, ``drill``, ``update`` and
    ``remove_node`` handed groups to a node that had missed a change, and ``status`` said that such a cluster would fail over.
  - With keepalived and three nodes, ``cloudvip move`` no longer hands a group to an unfit node while there is a fit one.
