---
- name: Change | Install packages
  ansible.builtin.include_tasks: install.yml
  when: __node_needs_packages

- name: Change | Configure automatic updates and the time
  ansible.builtin.include_tasks: configure.yml
  when: __node_needs_configuring

- name: Change | Configure forwarding
  ansible.builtin.include_tasks: forwarding.yml
  when: __node_needs_forwarding
