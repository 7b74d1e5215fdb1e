---
- name: Prune | Remove the sysctls that only the previous configuration needed
  ansible.builtin.include_tasks: forwarding.yml
  vars:
    __node_is_pruning: true
  when: __node_kept_settings is truthy
