---
- name: Rejoin | Run the preflight if this run has not
  ansible.builtin.include_tasks: preflight.yml
  when: __pacemaker_needs_preflight

- name: Rejoin | Prepare nodes that the cluster has removed to join again
  ansible.builtin.include_tasks: outdated.yml
  when: __pacemaker_membership.outdated | length > 0
