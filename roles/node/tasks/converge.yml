---
# The package may replace another time service, so a removal leaves this one running.
- name: Converge | Note the state of the time service
  cloudvip.ha.record:
    role: node
    lasting_units: "{{ __node_units }}"
  when: __node_units | length > 0

# First, because Debian starts chrony when it installs it.
- name: Converge | Configure automatic updates and the time
  ansible.builtin.import_tasks: configure.yml

- name: Converge | Install packages
  ansible.builtin.import_tasks: install.yml

- name: Converge | Configure forwarding
  ansible.builtin.import_tasks: forwarding.yml

- name: Converge | Note that this version of the role has run
  cloudvip.ha.record:
    role: node
    converged: "{{ __node_plan.drift.version }}"
    declared: "{{ __node_plan.drift.declared }}"
