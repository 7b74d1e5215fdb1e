---
- name: Rejoin | Prepare nodes that the cluster has removed to join again
  ansible.builtin.include_tasks: outdated.yml
  when: inventory_hostname in __pacemaker_plan.outdated
