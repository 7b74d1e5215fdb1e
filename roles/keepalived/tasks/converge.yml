---
- name: Converge | Install keepalived
  ansible.builtin.import_tasks: install.yml

- name: Converge | Skip clusters with a failed node
  ansible.builtin.meta: end_host
  when: __keepalived_present_nodes is not subset(ansible_play_hosts)

- name: Converge | Stop Pacemaker if it currently manages the VIPs
  ansible.builtin.include_role:
    name: cloudvip.ha.pacemaker
    tasks_from: retire

- name: Converge | Skip clusters with a failed node
  ansible.builtin.meta: end_host
  when: __keepalived_present_nodes is not subset(ansible_play_hosts)

# Write the units only after Pacemaker has stopped, because the agent treats keepalived as the engine once cloudvip-vrrp.service exists.
- name: Converge | Write the systemd units, and the conf.d directories for user configuration
  cloudvip.ha.templates:
    record: keepalived
    files: "{{ __keepalived_files }}"
  notify: Keepalived | Reload systemd

- name: Converge | Reload systemd if a unit has changed
  ansible.builtin.meta: flush_handlers

- name: Converge | Skip clusters with a failed node
  ansible.builtin.meta: end_host
  when: __keepalived_present_nodes is not subset(ansible_play_hosts)

- name: Converge | Make each group's current holder or preferred node its first VRRP master
  ansible.builtin.import_tasks: first_masters.yml

- name: Converge | Configure and start keepalived
  ansible.builtin.import_tasks: start.yml

- name: Converge | Record that this version of the role has run
  cloudvip.ha.record:
    role: keepalived
    converged: "{{ __keepalived_plan.drift.version }}"
    declared: "{{ __keepalived_plan.drift.declared }}"
