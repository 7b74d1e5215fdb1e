---
minor_changes:
  - firewall - opens ufw for the nodes of the cluster.
  - >-
    ``cloudvip_services`` accepts units that systemd cannot watch, such as ``wg-quick@`` and ``nfs-server``, and warns of those
    without a check.
  - Each list of the inventory has a stated limit, such as 1000 VIPs for a cluster. The playbook refuses a longer one.
