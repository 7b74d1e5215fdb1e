---
- name: Load the platform's settings
  ansible.builtin.import_tasks: platform.yml

- name: Install the mover
  ansible.builtin.import_tasks: install.yml
  vars:
    __vip_agent_more_files: >-
      {{ ([] if __vip_agent_cloud == 'none' else [__vip_agent_fence_file]) + (__vip_agent_metrics_files if vip_agent_metrics | bool else []) }}
    # Disables the timer, and so tells whether there is something to remove. The guard of an external election ends by itself.
    __vip_agent_unwanted_files: >-
      {{ ([] if vip_agent_metrics | bool else [__vip_agent_metrics_link])
         + ([] if vip_agent_model.elector | default('') else __vip_agent_elector_files) }}

# Only if `tasks_from: try` has not run, or could not: a new node has no program until here.
- name: Try new health checks
  ansible.builtin.include_tasks: try.yml
  when:
    - __vip_agent_checks is truthy
    - not ansible_check_mode
    - __vip_agent_checks_new | length > 0
    - __vip_agent_tried.rc | default(2) == 2

- name: Prepare services, notifications and fencing
  ansible.builtin.include_tasks: rare.yml
  when: __vip_agent_has_rare

- name: Configure the mover
  ansible.builtin.import_tasks: configure.yml

- name: Configure the interfaces
  ansible.builtin.import_tasks: interfaces.yml

- name: Keep the interfaces configured
  ansible.builtin.import_tasks: timer.yml

- name: Renew the cloud's token and keep a history
  ansible.builtin.import_tasks: service.yml

- name: Begin or stop to write metrics
  ansible.builtin.include_tasks: metrics.yml
  when: vip_agent_metrics | bool or __vip_agent_metrics_link in __vip_agent_program.results[0].files
