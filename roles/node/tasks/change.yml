---
# The package may replace another time service, so a removal leaves this one running.
- name: Change | Note the state of the time service
  cloudvip.ha.record:
    role: node
    lasting_units: ["{{ __node_time_service }}"]
  when: node_time_sync | bool

- name: Change | Install packages
  ansible.builtin.include_tasks: install.yml
  when: __node_needs_packages

- name: Change | Configure automatic updates and the time
  ansible.builtin.include_tasks: configure.yml
  when: __node_needs_configuring

- name: Change | Configure forwarding
  ansible.builtin.include_tasks: forwarding.yml
  when: __node_needs_forwarding
