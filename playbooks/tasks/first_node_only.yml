---
- name: Skip clusters with a failed node
  ansible.builtin.import_tasks: skip_failed_clusters.yml

# Ending the other hosts is faster than a `when` on each task: Ansible forks a worker for every skipped task, but none for `meta`.
- name: Skip all but the first node of each cluster
  ansible.builtin.meta: end_host
  when: inventory_hostname != cloudvip_present_nodes | first
