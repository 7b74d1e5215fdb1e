---
bugfixes:
  - >-
    Removing or replacing a node whose fencing had failed made Pacemaker start its disk or database on another node, although the node
    might still be writing. Such a run is now refused until the node is fenced, or confirmed as off with ``stonith_admin --confirm``.
