---
- name: Rejoin | Stop the stale cluster on a previously removed node
  ansible.builtin.include_tasks: old_cluster.yml
  when: inventory_hostname in __pacemaker_plan.outdated | default([])
