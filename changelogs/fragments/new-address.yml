---
minor_changes:
  - A node can get a new address and keep its name. Put the address into the inventory and run ``site.yml``, which refuses the holder of a VIP group.
bugfixes:
  - A standby whose own address has changed or is missing takes no VIP from a healthy holder and fences no node. ``cloudvip doctor`` names both addresses.
