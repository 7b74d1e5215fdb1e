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

# The trial has tested the routers' new rules, and the verdict examines the nodes with them.
- name: Configure the engine, verify the VIPs and clean up, unless only the customers differ
  ansible.builtin.include_tasks: engine.yml
  when: inventory_hostname not in __run_plan.only_routing

# The next play deletes the cloud resources that this run's inventory no longer has, so the run must still hold the lock.
- name: Renew the lock
  ansible.builtin.import_tasks: lock.yml
  vars:
    lock_state: renewed
  when: __cloudvip_all_nodes_in_play
