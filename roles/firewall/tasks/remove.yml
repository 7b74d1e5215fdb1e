---
# Search all supported firewalls, because the node may have used a different one when the role added its rules.
- name: Remove | Delete the role's rules from iptables, nftables and ufw
  cloudvip.ha.packet_filter:
    state: absent
  register: __firewall_filter

- name: Remove | Delete the firewalld policies and cloudvip-ufw.service
  cloudvip.ha.record:
    role: firewall
    state: absent
  register: firewall_removed

- name: Remove | Unload the policies that firewalld has loaded
  cloudvip.ha.firewalld_policies:
    policies: {cloudvip-peers: '', cloudvip-out: '', cloudvip-fw-bans: '', cloudvip-forward: '', cloudvip-bans: '', cloudvip-ports: ''}
    unload: true
  register: firewall_unloaded
  when: __firewall_filter.provider == 'firewalld'
