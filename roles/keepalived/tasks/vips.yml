---
- name: Plan the node's keepalived configuration
  ansible.builtin.import_tasks: plan.yml

# keepalived.conf lists the groups but not their VIPs, so adding a VIP to an existing group does not change it.
- name: Reconfigure keepalived if the VIP groups have changed
  ansible.builtin.include_tasks: groups.yml
  when:
    - __keepalived_present_nodes is subset(ansible_play_hosts)
    - __keepalived_present_nodes | map('extract', hostvars, ['__keepalived_plan', 'drift', 'found']) is any

- name: Apply VIP changes to the groups that this node holds
  ansible.builtin.import_tasks: apply.yml
  when: __keepalived_present_nodes is subset(ansible_play_hosts)
