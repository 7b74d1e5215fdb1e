---
# Look in every firewall: the node may have used another one when the role added its rules.
- name: Remove | Delete the rules
  cloudvip.ha.packet_filter:
    state: absent
  register: __firewall_filter

- name: Remove | Delete the policies of firewalld, and the unit for ufw
  cloudvip.ha.record:
    role: firewall
    state: absent
  register: firewall_removed

- name: Remove | Unload the policies that firewalld has loaded
  cloudvip.ha.firewalld_policies:
    policies: {cloudvip-peers: '', cloudvip-forward: ''}
    unload: true
  register: firewall_unloaded
  when: __firewall_filter.provider == 'firewalld'
