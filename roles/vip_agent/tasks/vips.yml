---
- name: Work out the node's configuration, and compare the node with it
  ansible.builtin.import_tasks: plan.yml

- name: Prove a new configuration on every node
  ansible.builtin.import_tasks: trial.yml

- name: Configure the program and the interfaces
  ansible.builtin.import_tasks: configure.yml

- name: Note what the role declares now
  cloudvip.ha.record:
    role: vip_agent
    declared: "{{ __vip_agent_plan.drift.declared }}"
  when: __vip_agent_plan.drift.declares_anew or __vip_agent_plan.drift.writing is truthy
