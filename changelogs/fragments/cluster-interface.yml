---
minor_changes:
  - >-
    ``cloudvip_interface`` names the interface by which the nodes talk, such as a heartbeat link, in a plain network or with your own
    script. Without it, a running cluster keeps its interface, also when the default route moves.
  - >-
    ``pacemaker_totem`` sets further options in the section ``totem`` of ``corosync.conf``.
bugfixes:
  - >-
    No cluster could be built under Vagrant, where the default route of every machine leaves by a NAT interface with the same address. If the
    nodes have equal addresses there, or no default route, a new cluster now talks by the interface of a VIP.
