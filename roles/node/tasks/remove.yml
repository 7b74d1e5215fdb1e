---
- name: Remove | Delete the settings for the kernel and for automatic updates
  cloudvip.ha.record:
    role: node
    state: absent
  register: node_removed
