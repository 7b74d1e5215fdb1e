---
minor_changes:
  - With hundreds of VIPs, ``cloudvip status``, ``cloudvip doctor`` and the playbooks need less CPU time.
bugfixes:
  - >-
    Without a cloud API and in OpenStack, ``cloudvip doctor`` no longer reports that the network drops packets from the VIPs if an interface
    has more than about 500 of them.
