---
# Check before the engine starts: a problem that prevents a takeover would also make the first claim fail on every node.
- name: Check that every node could take over the VIPs
  ansible.builtin.import_role:
    name: cloudvip.ha.vip_agent
    tasks_from: examine
    rolespec_validate: false

- name: Report the problems that would prevent a takeover
  ansible.builtin.include_tasks: report_failures.yml
  when: cloudvip_nodes | intersect(ansible_play_hosts) | map('extract', hostvars, 'vip_agent_failures') | flatten | length > 0

# A VIP may already be on a node, because it has changed its group or because another program has been serving it.
- name: Claim the VIPs that are already on a node
  ansible.builtin.import_role:
    name: cloudvip.ha.vip_agent
    tasks_from: adopt
    rolespec_validate: false
  when: __cloudvip_all_nodes_in_play
