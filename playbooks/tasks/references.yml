---
- name: Skip clusters in a plain network
  ansible.builtin.meta: end_host
  when: not __cloudvip_cloud.role

# The cloud accepts both only for addresses that are on an interface, which they are by this point.
- name: Give the VIPs public IPs and routes
  ansible.builtin.include_role:
    name: cloudvip.ha.{{ __cloudvip_cloud.role }}
    tasks_from: references
    rolespec_validate: false

# The cluster has released them.
- name: Remove absent VIPs
  ansible.builtin.include_role:
    name: cloudvip.ha.{{ __cloudvip_cloud.role }}
    tasks_from: absent
    rolespec_validate: false
