---
- name: Converge | Test a new agent or configuration on every node before installing it
  ansible.builtin.import_tasks: trial.yml

- name: Converge | Switch Pacemaker's fencing off if cloudvip_fencing has become none
  ansible.builtin.include_tasks: end_fencing.yml
  when: __vip_agent_plan.ends_fencing

- name: Converge | Install the agent
  ansible.builtin.import_tasks: install.yml

- name: Converge | Configure the agent and the interfaces
  ansible.builtin.import_tasks: configure.yml

- name: Converge | Start the agent's systemd units
  ansible.builtin.import_tasks: start.yml

- name: Converge | Record that this version of the role has run
  cloudvip.ha.record:
    role: vip_agent
    converged: "{{ __vip_agent_plan.drift.version }}"
    declared: "{{ __vip_agent_plan.drift.declared }}"
