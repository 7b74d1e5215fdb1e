---
- name: Converge | Install nftables and conntrackd
  ansible.builtin.import_tasks: install.yml

- name: Converge | Stop sharing connections with nodes that do not get them any more
  ansible.builtin.systemd_service:
    name: "{{ __router_unit }}"
    enabled: false
    state: stopped
  loop: "{{ __router_old_units }}"
  loop_control:
    loop_var: __router_unit

- name: Converge | Note which files change, in case the run breaks off before their handlers
  cloudvip.ha.record:
    role: router
    writing: "{{ __router_plan.drift.writing }}"
  when: __router_plan.drift.writing is truthy

- name: Converge | Write the units, and the configuration of conntrackd
  cloudvip.ha.templates:
    record: router
    files: "{{ __router_files }}"
  register: __router_written
  notify:
    - Router | Reload systemd
    - Router | Restart its services

- name: Converge | Restart what has changed
  ansible.builtin.meta: flush_handlers

- name: Converge | Start the services
  ansible.builtin.systemd_service:
    name: "{{ __router_unit }}"
    enabled: true
    state: started
  loop: "{{ __router_units }}"
  loop_control:
    loop_var: __router_unit
  # In check mode, a new node does not have the units yet.
  when: not (ansible_check_mode and __router_written is changed)

- name: Converge | Note that this version of the role has run
  cloudvip.ha.record:
    role: router
    converged: "{{ __router_plan.drift.version }}"
    declared: "{{ __router_plan.drift.declared }}"
