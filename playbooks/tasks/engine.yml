---
# The part of change.yml that concerns the VIPs and the engine, after the nodes have their new configuration.
- name: Renew the lock
  ansible.builtin.import_tasks: lock.yml
  vars:
    lock_state: renewed
  when: __cloudvip_all_nodes_in_play

- name: Create the cloud's routes that lead to a node, now that the nodes forward
  ansible.builtin.include_role:
    name: cloudvip.ha.{{ __cloudvip_cloud.role }}
    tasks_from: routes
    rolespec_validate: false
  when:
    - __cloudvip_cloud.role is truthy and __cloudvip_cloud.routes_addresses and cloudvip_model.has_routes | default(false)
    - __cloudvip_all_nodes_in_play

- name: Check that every node could take over, and claim the VIPs that are already on a node
  ansible.builtin.include_tasks: before_engine.yml
  when: not ansible_check_mode and __cloudvip_all_nodes_in_play

# Do not reconfigure the engine if a node has failed: a holder with the old config.json would report its group's change as applied.
# If cloudvip_engine has changed, the role first stops the previous engine. No VIP moves.
- name: Configure the cluster's engine to serve the VIPs
  ansible.builtin.include_role:
    name: cloudvip.ha.{{ cloudvip_model.engine }}
    tasks_from: "{{ 'vips' if inventory_hostname in __run_plan.short_path else 'main' }}"
    rolespec_validate: false
  when: __cloudvip_all_nodes_in_play

- name: Run the pending handlers
  ansible.builtin.meta: flush_handlers

# Check mode can verify nothing, and only predicts the files that enable the services' checks.
- name: Verify that the cloud, the interfaces and the engine agree on each VIP's holder
  ansible.builtin.include_role:
    name: cloudvip.ha.vip_agent
    tasks_from: verify
    rolespec_validate: false
  when:
    - not ansible_check_mode or cloudvip_model.services | default([]) is truthy
    - __cloudvip_all_nodes_in_play

- name: Clean up after the old configuration, unless only the VIPs differ
  ansible.builtin.include_tasks: clean_up.yml
  when: inventory_hostname not in __run_plan.short_path and __cloudvip_all_nodes_in_play
