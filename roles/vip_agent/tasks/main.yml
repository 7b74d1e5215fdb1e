---
- name: Load the platform's settings
  ansible.builtin.include_tasks: platform.yml
  when: ansible_facts['os_family'] is not defined or __vip_agent_platforms | select('exists') is truthy

- name: Prove a new program or configuration on every node
  ansible.builtin.import_tasks: trial.yml

- name: Install the mover
  ansible.builtin.import_tasks: install.yml
  vars:
    __vip_agent_more_files: >-
      {{ ([] if __vip_agent_cloud == 'none' else [__vip_agent_fence_file]) + (__vip_agent_metrics_files if vip_agent_metrics | bool else []) }}
    # Disables the timer, and so tells whether there is something to remove. The guard of an external election ends by itself.
    __vip_agent_unwanted_files: >-
      {{ ([] if vip_agent_metrics | bool else [__vip_agent_metrics_link])
         + ([] if vip_agent_model.elector | default('') else __vip_agent_elector_files) }}

- name: Try new health checks, and prepare services, notifications and fencing
  ansible.builtin.include_tasks: rare.yml
  when: __vip_agent_has_rare

- name: Configure the mover
  ansible.builtin.import_tasks: configure.yml

- name: Configure the interfaces
  ansible.builtin.import_tasks: interfaces.yml

- name: Start the units that keep the interfaces configured, renew the cloud's token, and write the history and metrics
  ansible.builtin.include_tasks: units.yml
  when: >-
    __vip_agent_program is changed or __vip_agent_needs_timer or __vip_agent_helpers is not subset(node_found.started | default([]))
    or vip_agent_metrics | bool
