---
# The playbook has usually tested the checks already. But on a new node, it could not test whether keepalived's user may run the agent.
- name: Configure | Test new health checks before configuring them
  ansible.builtin.include_tasks: try.yml
  when:
    - not ansible_check_mode
    - __vip_agent_plan.has_checks or __vip_agent_plan.services.have_checks or __vip_agent_plan.has_tests_or_agents
    - __vip_agent_check_trial.report is not defined or (__vip_agent_plan.checks.user != 'root' and not __vip_agent_check_trial.report.installed)

- name: Configure | Configure the services that run on the holder of their VIP group
  ansible.builtin.include_tasks: services.yml
  when: (__vip_agent_plan.services.following or __vip_agent_plan.services.old_files) is truthy

- name: Configure | Configure notifications
  ansible.builtin.include_tasks: notify.yml
  when: __vip_agent_plan.writes_hooks

- name: Configure | Prepare new interfaces
  ansible.builtin.include_tasks: new_interfaces.yml
  when: __vip_agent_plan.new_interfaces is truthy and not ansible_check_mode

- name: Configure | Create the user as which keepalived has to read the health checks
  ansible.builtin.include_role:
    name: cloudvip.ha.keepalived
    tasks_from: check_user
  when: __vip_agent_plan.has_checks and __vip_agent_plan.checks.user != 'root'

# Every node gets its configuration before the engine is updated. That update then makes the holder apply the change.
- name: Configure | Write config.json, the health checks, the fencing credential and the user's script
  cloudvip.ha.templates:
    record: vip_agent
    files: "{{ __vip_agent_fencing_files + __vip_agent_script_files + __vip_agent_config_files }}"

- name: Configure | Configure the interfaces
  ansible.builtin.import_tasks: interfaces.yml
