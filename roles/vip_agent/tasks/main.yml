---
- name: Work out the node's configuration, and compare the node with it
  ansible.builtin.import_tasks: plan.yml

# All nodes take part, because health checks are judged by the answers of all.
- name: Install, configure and start the program, if a node has drifted
  ansible.builtin.include_tasks: converge.yml
  when: __vip_agent_present_nodes | union([inventory_hostname]) | map('extract', hostvars, ['__vip_agent_plan', 'drift', 'found']) is any

# The command changes only what differs, so each run repairs what somebody has changed.
- name: Repair the addresses, routing tables and rules of the interfaces that cloudvip configures
  ansible.builtin.include_tasks: addresses.yml
  when: __vip_agent_plan.config.interfaces | length > 0
