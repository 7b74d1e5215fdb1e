---
- name: Rejoin | Stop the old cluster on a node that was removed earlier
  ansible.builtin.include_tasks: old_cluster.yml
  when: inventory_hostname in __pacemaker_plan.outdated
