---
- name: Work out the node's configuration
  ansible.builtin.import_tasks: plan.yml

# keepalived does not know the VIPs of a group.
- name: Give keepalived the groups, if they have changed
  ansible.builtin.include_tasks: groups.yml
  when: __keepalived_present_nodes | map('extract', hostvars, ['__keepalived_plan', 'drift', 'found']) is any

- name: Let the holders apply changes of their groups
  ansible.builtin.import_tasks: apply.yml
