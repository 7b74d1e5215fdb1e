---
minor_changes:
  - firewall - opens ufw for the nodes of the cluster.
  - >-
    ``cloudvip_services`` accepts units that systemd cannot watch, such as ``wg-quick@`` and ``nfs-server``, and warns of those
    without a check.
  - Each list of the inventory has a stated limit, such as 1000 VIPs for a cluster. The playbook refuses a longer one.
  - >-
    In a plain network, all subnets of an interface count, and a VIP outside of them is served where it names its ``interface``.
bugfixes:
  - In a plain network, a bond or a bridge that changes its MAC address keeps its VIPs, and the other nodes still recognise it.
  - In a plain network, the answers of a VIP follow the static routes of its interface also on a node with several interfaces.
  - >-
    After an interface was made anew, keepalived could stay a backup that heard nothing and never took over, while ``cloudvip doctor``
    was content. The node now reloads it.
