---
minor_changes:
  - >-
    firewall - the role opens the ``ports`` of a VIP with firewalld, iptables, nftables and ufw, only at the VIP's address. With firewalld, it
    writes a third policy, ``cloudvip-ports``.
  - packet_filter - the new option ``ports`` opens ports at single addresses.
  - A node whose firewall closes one of a VIP's ``ports`` would not take over the VIP's group, and a holder gives way to a node where it is open.
  - The output of ``cloudvip status --json`` has ``udp_listeners``, ``closed_at_vips`` and ``vip_ports`` on nodes with services.
bugfixes:
  - The verdict notices a service's port that a standby's firewall opens for other addresses than the VIP, or only for the other IP version.
  - A socket that systemd holds for a service counts as that service's when a standby is compared with the holder.
  - >-
    firewalld_policies - rules that ``firewall-cmd --runtime-to-permanent`` had saved in the policy ``allow-host-ipv6`` came back at each reload,
    also after a teardown.
