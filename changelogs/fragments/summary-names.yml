---
minor_changes:
  - >-
    A run's summary names route tables, subnets and the interfaces of former nodes beside their IDs, and says ``replaced`` for a replaced node. Every
    change in a cloud is also printed after its task, so a shortened list can be read in full.
  - "``update.yml`` says that a cluster is up to date if no node needs new packages or a reboot."
