---
- name: Plan the node's configuration, and check the node for drift
  ansible.builtin.import_tasks: plan.yml

# If one node has drifted, all nodes converge, because new health checks are judged by their results on all nodes.
- name: Install, configure and start the agent, if any node has drifted
  ansible.builtin.include_tasks: converge.yml
  when: __vip_agent_present_nodes | union([inventory_hostname]) | map('extract', hostvars, ['__vip_agent_plan', 'drift', 'found']) is any

# `cloudvip interfaces apply` is idempotent, so it runs even without drift, to repair manual changes.
- name: Repair the addresses, routing tables and rules of the interfaces that cloudvip configures
  ansible.builtin.include_tasks: addresses.yml
  when: __vip_agent_plan.config.interfaces | length > 0 or 'mtus' in __vip_agent_plan.config
