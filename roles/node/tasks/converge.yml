---
# The chrony package may replace another time service, so teardown leaves chrony running.
- name: Converge | Record the state of the time service before changing it
  cloudvip.ha.record:
    role: node
    report_only_units: "{{ __node_units }}"
  when: __node_units | length > 0

# Configure before installing, because Debian starts chrony as soon as it is installed.
- name: Converge | Configure automatic updates and time synchronisation
  ansible.builtin.import_tasks: configure.yml

- name: Converge | Install packages
  ansible.builtin.import_tasks: install.yml

- name: Converge | Configure the sysctls for VIPs and forwarding
  ansible.builtin.import_tasks: forwarding.yml

- name: Converge | Record that this version of the role has run
  cloudvip.ha.record:
    role: node
    converged: "{{ __node_plan.drift.version }}"
    declared: "{{ __node_plan.drift.declared }}"
