---
# Apply changes to a cluster's nodes in a safe order: add the new configuration, test it, switch to it, and only then remove the old one. If only the
# VIPs differ, `plan_run` lists the nodes in `__run_plan.short_path`. These nodes skip the setup and cleanup tasks, but no verification.
# After a node has failed, its peers finish the step that they are in, and begin no step that has the condition `__cloudvip_all_nodes_in_play`.

- name: Prepare the nodes, unless only the VIPs differ
  ansible.builtin.include_tasks: prepare.yml
  when: inventory_hostname not in __run_plan.short_path

- name: Renew the lock
  ansible.builtin.import_tasks: lock.yml
  vars:
    lock_state: renewed
  when: __cloudvip_all_nodes_in_play

# The role ends the play for a cluster with a failed node before its first change. Once it has changed a node, the next two steps must follow.
- name: Test and install the agent's configuration, and the agent itself unless only the VIPs differ
  ansible.builtin.include_role:
    name: cloudvip.ha.vip_agent
    tasks_from: "{{ 'config' if inventory_hostname in __run_plan.short_path else 'main' }}"
    rolespec_validate: false

- name: Adapt the firewall and a router to the agent's new configuration
  ansible.builtin.include_tasks: after_agent.yml
  when: inventory_hostname not in __run_plan.short_path or inventory_hostname in __run_plan.losing_zones or cloudvip_model.routing is defined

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

# The next play deletes the cloud resources that this run's inventory no longer has, so the run must still hold the lock.
- name: Renew the lock
  ansible.builtin.import_tasks: lock.yml
  vars:
    lock_state: renewed
  when: __cloudvip_all_nodes_in_play
