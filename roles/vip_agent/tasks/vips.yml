---
- name: Prepare services and notifications
  ansible.builtin.include_tasks: rare.yml
  when: __vip_agent_has_rare

- name: Configure the mover
  ansible.builtin.import_tasks: configure.yml

- name: Configure the interfaces
  ansible.builtin.import_tasks: interfaces.yml

- name: Keep the interfaces configured
  ansible.builtin.import_tasks: timer.yml
