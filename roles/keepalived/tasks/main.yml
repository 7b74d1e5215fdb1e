---
- name: Refuse a keepalived of somebody else
  cloudvip.ha.call:
    function: refuse_foreign_keepalived
  register: __keepalived_owner
  become: true

- name: Work out the node's configuration
  ansible.builtin.import_tasks: plan.yml

- name: Permit keepalived to run the consumer and the checks
  ansible.builtin.import_tasks: selinux.yml

# All nodes take part, because the first master of a group is chosen among all.
- name: Install, configure and start keepalived, if a node has drifted
  ansible.builtin.include_tasks: converge.yml
  when: __keepalived_present_nodes | map('extract', hostvars, ['__keepalived_plan', 'drift', 'found']) is any

- name: Let the holders apply changes of their groups
  ansible.builtin.import_tasks: apply.yml
