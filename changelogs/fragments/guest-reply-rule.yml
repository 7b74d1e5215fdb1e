---
bugfixes:
  - With ``existing_pacemaker``, a VIP that is removed from the inventory keeps the routing rule for its replies until it is released.
