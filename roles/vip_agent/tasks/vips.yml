---
- name: Plan the node's configuration, and check the node for drift
  ansible.builtin.import_tasks: plan.yml

- name: Test a new configuration on every node before installing it
  ansible.builtin.import_tasks: trial.yml

- name: Configure the agent and the interfaces
  ansible.builtin.import_tasks: configure.yml

- name: Record the role's current list of files, units and users
  cloudvip.ha.record:
    role: vip_agent
    declared: "{{ __vip_agent_plan.drift.declared }}"
  when: __vip_agent_plan.drift.declaration_changed or __vip_agent_plan.drift.pending_files is truthy
