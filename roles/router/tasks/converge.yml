---
- name: Converge | Install nftables and conntrackd
  ansible.builtin.import_tasks: install.yml

- name: Converge | Stop the connection sync units that are no longer needed
  ansible.builtin.systemd_service:
    name: "{{ __router_unit }}"
    enabled: false
    state: stopped
  loop: "{{ __router_old_units }}"
  loop_control:
    loop_var: __router_unit

- name: Converge | Record which files will change, so that the next run reloads them if this run is interrupted
  cloudvip.ha.record:
    role: router
    pending_files: "{{ __router_plan.drift.pending_files }}"
  when: __router_plan.drift.pending_files is truthy

- name: Converge | Write the router's units and the conntrackd configuration
  cloudvip.ha.templates:
    record: router
    files: "{{ __router_files }}"
  register: __router_written
  notify:
    - Router | Reload systemd
    - Router | Restart the router services

- name: Converge | Restart the router services if their files have changed
  ansible.builtin.meta: flush_handlers

# Without a table, the service begins by closing the router, which may be forwarding already. main.yml applies the
# configuration again and reports a failure, once the service is there to keep trying.
- name: Converge | Load the nftables table before the service starts
  ansible.builtin.command:
    argv: [/usr/sbin/cloudvip, router, apply]
  register: __router_loaded
  changed_when: __router_loaded.stdout | default('') is truthy
  failed_when: false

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

- name: Converge | Record that this version of the role has run
  cloudvip.ha.record:
    role: router
    converged: "{{ __router_plan.drift.version }}"
    declared: "{{ __router_plan.drift.declared }}"
