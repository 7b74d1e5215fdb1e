---
bugfixes:
  - >-
    A VIP's interface that ``oci-network-config configure`` or ``ip address add`` had configured lost its address at the next reboot. In Oracle
    Cloud, AWS and OpenStack, a run takes such an interface over; elsewhere it warns.
  - >-
    On a router with NetworkManager, the run that configured a bare VNIC left it without a zone of firewalld, which then rejected new
    connections into the POD.
  - The verdict fails, and the holder gives way, if a router's firewall drops traffic because an interface has a new name or no zone.
  - Oracle's ``ocid`` keeps configuring VNICs on a node with an ordinary secondary IP, and ``cloudvip doctor`` does not call that address stale.
  - The command ``cloudvip doctor`` warns of any file in ``/etc/oci-utils.conf.d`` that enables ``ocid`` for VNICs, whatever its name.
  - >-
    A router's VIP did not answer clients to which its own subnet routes through that VIP, if cloudvip configured the interface. It now answers
    private networks by the main routing table, as on other interfaces. Before the upgrade, list under ``networks`` any private network that
    reaches a VIP only through that VIP's subnet and has no route on the nodes.
  - A run that takes over served VIPs and adds a new VIP to their group does not restart the group.
  - A first run with ``--check`` failed on nodes that had keepalived installed already.
  - lab - ``lab save`` failed if the disks took more than 40 s to copy.
  - lab - ``lab drill hang`` could end while the fencing of the node was pending, and then failed or omitted the fencing.
minor_changes:
  - lab - in the shipped topologies, secondary VNICs in Oracle Cloud are bare at every boot. Set ``bare_vnics`` to get that in a file of your own.
  - lab - ``lab up --preinstalled`` starts Debian nodes that have the cluster's packages.
  - The command ``make test`` works without root, and ``make demo`` installs no development tools.
  - vnic_facts - an interface may have the keys ``transient``, ``transient_routes``, ``has_profile``, ``further_addresses`` and ``mtu``.
