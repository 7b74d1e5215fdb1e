---
# The playbook has usually tried them already. On a new node, it could not see whether keepalived's user may start the program.
- name: Configure | Try new health checks
  ansible.builtin.include_tasks: try.yml
  when:
    - not ansible_check_mode
    - __vip_agent_plan.has_new_checks or __vip_agent_plan.services.have_checks
    - __vip_agent_tried.report is not defined or (__vip_agent_plan.checks.user != 'root' and not __vip_agent_tried.report.installed)

- name: Configure | Let services follow their VIPs
  ansible.builtin.include_tasks: services.yml
  when: (__vip_agent_plan.services.following or __vip_agent_plan.services.old_files) is truthy

- name: Configure | Configure notifications
  ansible.builtin.include_tasks: notify.yml
  when: __vip_agent_plan.writes_hooks

- name: Configure | Prepare new interfaces
  ansible.builtin.include_tasks: new_interfaces.yml
  when: __vip_agent_plan.new_interfaces is truthy and not ansible_check_mode

# Every node gets its configuration before the cluster learns of a change. The cluster then tells the holder to reload it.
- name: Configure | Write config.json, the health checks and the credential for fencing
  cloudvip.ha.templates:
    record: vip_agent
    files: "{{ __vip_agent_fencing_files + __vip_agent_config_files }}"

- name: Configure | Configure the interfaces
  ansible.builtin.import_tasks: interfaces.yml
