---
- name: Preflight | Read the state of the cluster, and refuse changes that would harm it
  ansible.builtin.import_tasks: plan.yml
  vars:
    __pacemaker_purpose: check
