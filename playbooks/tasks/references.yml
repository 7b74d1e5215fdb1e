---
- name: Use only the first node of each cluster
  ansible.builtin.import_tasks: first_nodes.yml

# The cloud accepts both only for addresses that are on an interface, which they are by this point.
- name: Give the VIPs public IPs and routes
  ansible.builtin.include_role:
    name: cloudvip.ha.{{ __cloudvip_cloud.role }}
    tasks_from: references
    rolespec_validate: false
  when: __cloudvip_cloud.role is truthy

# The cluster has released them.
- name: Remove absent VIPs
  ansible.builtin.include_role:
    name: cloudvip.ha.{{ __cloudvip_cloud.role }}
    tasks_from: absent
    rolespec_validate: false
  when: __cloudvip_cloud.role is truthy

- name: Unlock the cluster
  ansible.builtin.import_tasks: lock.yml
  vars:
    lock_state: released
