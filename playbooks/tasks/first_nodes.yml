---
- name: Go on with whole clusters
  ansible.builtin.import_tasks: whole.yml

# Ansible starts no process for a `meta` task, but one for each node that skips any other.
- name: Go on with the first node of each
  ansible.builtin.meta: end_host
  when: inventory_hostname != cloudvip_present_nodes | first
