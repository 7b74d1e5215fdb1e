---
- name: Store the model as a fact of each node
  ansible.builtin.import_tasks: store_model.yml

- name: Lock the cluster
  ansible.builtin.import_tasks: lock.yml
  vars:
    lock_state: taken
  when: __cloudvip_all_nodes_in_play

- name: Check that the configured hooks, elector, routes, kernel modules and addresses can work on the node
  cloudvip.ha.preflight:
    step: model
    model: "{{ cloudvip_model }}"
    probes_neighbours: "{{ preflight_probes_neighbours | default(true) }}"
  register: __run_refusals
  become: true

- name: Run the roles' preflight checks
  ansible.builtin.include_role:
    name: cloudvip.ha.{{ preflight_entry.role }}
    tasks_from: "{{ preflight_entry.entry }}"
    rolespec_validate: false
    apply:
      become: true
      when: __cloudvip_all_nodes_in_play
  loop: "{{ __run_refusals.entry_points }}"
  loop_control:
    loop_var: preflight_entry
    label: "{{ preflight_entry.role }} {{ preflight_entry.entry }}"
  when: __cloudvip_all_nodes_in_play
