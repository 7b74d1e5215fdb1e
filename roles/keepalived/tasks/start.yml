---
- name: Start | Write the configuration
  ansible.builtin.import_tasks: configure.yml

# Reload the running masters before a new node starts, so that they know it.
- name: Start | Reload keepalived if its configuration has changed
  ansible.builtin.meta: flush_handlers

# systemd starts the consumer only together with keepalived. If somebody has stopped it since, a master would serve nothing.
- name: Start | Start the consumer
  ansible.builtin.systemd_service:
    name: "{{ __keepalived_consumer }}"
    state: started
  when:
    - not __keepalived_plan.drift.leaves_units
    - not (ansible_check_mode and __keepalived_installed | default({}) is changed)

- name: Start | Start keepalived, unless the node is out of service
  ansible.builtin.systemd_service:
    name: "{{ __keepalived_unit }}"
    enabled: true
    state: started
  loop: "{{ __keepalived_units }}"
  loop_control:
    loop_var: __keepalived_unit
  when:
    - not __keepalived_plan.drift.leaves_units
    - not (ansible_check_mode and __keepalived_installed | default({}) is changed)
