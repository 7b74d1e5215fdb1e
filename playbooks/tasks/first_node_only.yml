---
- name: Skip clusters with a failed node
  ansible.builtin.import_tasks: skip_failed_clusters.yml

# Ansible starts no process for a `meta` task, but one for each node that skips any other.
- name: Skip all but the first node of each cluster
  ansible.builtin.meta: end_host
  when: inventory_hostname != cloudvip_present_nodes | first
