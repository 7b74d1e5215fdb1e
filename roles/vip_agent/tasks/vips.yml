---
- name: Load the platform's settings
  ansible.builtin.import_tasks: platform.yml

- name: Prove a new configuration on every node
  ansible.builtin.import_tasks: trial.yml

- name: Prepare services and notifications
  ansible.builtin.include_tasks: rare.yml
  when: __vip_agent_has_rare

- name: Configure the mover
  ansible.builtin.import_tasks: configure.yml

- name: Find out what needs no change
  cloudvip.ha.node_info:
    units: [cloudvip-interfaces.timer]
    files: "{{ __vip_agent_keep_off.values() | map(attribute='path') | list + __vip_agent_keep_paths }}"
  register: __vip_agent_looked

- name: Configure the interfaces
  ansible.builtin.import_tasks: interfaces.yml

- name: Keep the interfaces configured
  ansible.builtin.import_tasks: timer.yml
