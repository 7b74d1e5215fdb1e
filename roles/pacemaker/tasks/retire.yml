---
- name: Retire | Read the state of the cluster, and refuse to stop other people's resources
  ansible.builtin.import_tasks: plan.yml
  vars:
    __pacemaker_purpose: retire

- name: Retire | Stop Pacemaker if it is in charge
  ansible.builtin.include_tasks: stop.yml
  when: __pacemaker_plan.is_in_charge
