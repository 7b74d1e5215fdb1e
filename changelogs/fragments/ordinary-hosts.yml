---
minor_changes:
  - firewall - opens ufw for the nodes of the cluster.
  - >-
    ``cloudvip_services`` accepts units that systemd cannot watch, such as ``wg-quick@`` and ``nfs-server``, and warns of those
    without a check.
