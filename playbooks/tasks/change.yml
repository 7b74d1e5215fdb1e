---
# Apply changes to a cluster's nodes in a safe order: add the new configuration, test it, switch to it, and only then remove the old one. If only the
# VIPs differ, `plan_run` lists the nodes in `run_plan.short_path`. These nodes skip the setup and cleanup tasks, but no verification.

- name: Prepare the nodes, unless only the VIPs differ
  ansible.builtin.include_tasks: prepare.yml
  when: inventory_hostname not in run_plan.short_path

- name: Continue only if all nodes are prepared
  ansible.builtin.import_tasks: next_phase.yml

- name: Test and install the agent's configuration, and the agent itself unless only the VIPs differ
  ansible.builtin.include_role:
    name: cloudvip.ha.vip_agent
    tasks_from: "{{ 'config' if inventory_hostname in run_plan.short_path else 'main' }}"
    rolespec_validate: false

- name: Open the firewall for the interfaces that NetworkManager has just released from their zone
  ansible.builtin.include_role:
    name: cloudvip.ha.firewall
    rolespec_validate: false
  when: inventory_hostname in run_plan.losing_zones

- name: Set up a router's routes, SNAT, isolation and connection synchronization
  ansible.builtin.include_role:
    name: cloudvip.ha.router
    rolespec_validate: false
  when: cloudvip_model.routing is defined

- name: Continue only if all nodes have the new configuration
  ansible.builtin.import_tasks: next_phase.yml

- name: Create the cloud's routes that lead to a node, now that the nodes forward
  ansible.builtin.include_role:
    name: cloudvip.ha.{{ __cloudvip_cloud.role }}
    tasks_from: routes
    rolespec_validate: false
  when: __cloudvip_cloud.role is truthy and __cloudvip_cloud.routes_addresses and cloudvip_model.has_routes | default(false)

# Check before the engine starts: a problem that prevents a takeover would also make the first claim fail on every node.
- name: Check that every node could take over the VIPs
  ansible.builtin.import_role:
    name: cloudvip.ha.vip_agent
    tasks_from: examine
    rolespec_validate: false

- name: Report the problems that would prevent a takeover
  ansible.builtin.include_tasks: report_failures.yml
  when: cloudvip_nodes | intersect(ansible_play_hosts) | map('extract', hostvars, 'vip_agent_failures') | flatten | length > 0

# Do not reconfigure the engine if a node has failed: a holder with the old config.json would report its group's change as applied.
- name: Skip clusters with a failed node
  ansible.builtin.import_tasks: skip_failed_clusters.yml

# A VIP may already be on a node, because it has changed its group or because another program has been serving it.
- name: Claim the VIPs that are already on a node
  ansible.builtin.import_role:
    name: cloudvip.ha.vip_agent
    tasks_from: adopt
    rolespec_validate: false

- name: Skip clusters with a failed node
  ansible.builtin.import_tasks: skip_failed_clusters.yml

# If cloudvip_engine has changed, the role first stops the previous engine. No VIP moves.
- name: Configure the cluster's engine to serve the VIPs
  ansible.builtin.include_role:
    name: cloudvip.ha.{{ cloudvip_model.engine }}
    tasks_from: "{{ 'vips' if inventory_hostname in run_plan.short_path else 'main' }}"
    rolespec_validate: false

- name: Run the pending handlers
  ansible.builtin.meta: flush_handlers

- name: Skip clusters with a failed node
  ansible.builtin.import_tasks: skip_failed_clusters.yml

- name: Verify that the cloud, the interfaces and the engine agree on each VIP's holder
  ansible.builtin.import_role:
    name: cloudvip.ha.vip_agent
    tasks_from: verify
    rolespec_validate: false

- name: Skip clusters with a failed node
  ansible.builtin.import_tasks: skip_failed_clusters.yml

- name: Clean up after the old configuration, unless only the VIPs differ
  ansible.builtin.include_tasks: clean_up.yml
  when: inventory_hostname not in run_plan.short_path

# The next play deletes the cloud resources that this run's inventory no longer has, so the run must still hold the lock.
- name: Continue only if all nodes have switched to the new configuration
  ansible.builtin.import_tasks: next_phase.yml
