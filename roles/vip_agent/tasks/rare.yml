---
# Only if `tasks_from: try` has not run, or has run before `install` on a new node: keepalived's user must be able to start the program.
- name: Rare | Try new health checks
  ansible.builtin.include_tasks: try.yml
  when:
    - not ansible_check_mode
    - __vip_agent_checks_new | length > 0 or __vip_agent_checked_units | length > 0
    - __vip_agent_tried.report is not defined or (__vip_agent_checks_user != 'root' and not __vip_agent_tried.report.installed)

- name: Rare | Let services follow their VIPs
  ansible.builtin.include_tasks: services.yml
  when: __vip_agent_units | length > 0 or __vip_agent_retired_units | length > 0

- name: Rare | Have the node tell others what moves
  ansible.builtin.include_tasks: notify.yml
  when: vip_agent_model.notify | default([]) | length > 0 or vip_agent_vnic.site.notify | default(false)

- name: Rare | Let the node switch off the others
  cloudvip.ha.files:
    record: vip_agent
    files: "{{ __vip_agent_fencing_files }}"
    absent: "{{ [] if vip_agent_fencing_credential.ca else [__vip_agent_authority_path] }}"
  no_log: "{{ vip_agent_secure_logging | bool }}"
  when: __vip_agent_has_credential | bool
