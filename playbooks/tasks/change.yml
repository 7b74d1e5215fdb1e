---
# Change the nodes of a cluster that has work: add, prove, switch, and only then take away.
# If only the VIPs differ, `plan_run` lists the nodes in `run_plan.short_path`. They skip the tasks that have no work, but no proof.

- name: Prepare the nodes, unless only the VIPs differ
  ansible.builtin.include_tasks: prepare.yml
  when: inventory_hostname not in run_plan.short_path

- name: Go on when all nodes are prepared
  ansible.builtin.import_tasks: next_phase.yml

- name: Try and install the agent's configuration, and on the full path the agent itself
  ansible.builtin.include_role:
    name: cloudvip.ha.vip_agent
    tasks_from: "{{ 'config' if inventory_hostname in run_plan.short_path else 'main' }}"
    rolespec_validate: false

- name: Set up routes, SNAT, isolation and the sharing of connections
  ansible.builtin.include_role:
    name: cloudvip.ha.router
    rolespec_validate: false
  when: cloudvip_model.routing is defined

- name: Go on when all nodes have the new configuration
  ansible.builtin.import_tasks: next_phase.yml

# If a takeover could not work, the first claim would fail on every node. So look before the cluster starts.
- name: Prove that a takeover would work
  ansible.builtin.import_role:
    name: cloudvip.ha.vip_agent
    tasks_from: examine
    rolespec_validate: false

- name: Report what is wrong
  ansible.builtin.include_tasks: report_failures.yml
  when: cloudvip_nodes | intersect(ansible_play_hosts) | map('extract', hostvars, 'vip_agent_failures') | flatten | length > 0

# With the old configuration, a holder would take a change of its group as done.
- name: Skip clusters with a failed node
  ansible.builtin.import_tasks: skip_failed_clusters.yml

# A VIP may have changed its group, or something else may serve a new one.
- name: Claim the VIPs that a node serves already
  ansible.builtin.import_role:
    name: cloudvip.ha.vip_agent
    tasks_from: adopt
    rolespec_validate: false

- name: Skip clusters with a failed node
  ansible.builtin.import_tasks: skip_failed_clusters.yml

# On the full path, the role first stops the other engine. No VIP moves.
- name: Let the engine of the inventory serve the VIPs
  ansible.builtin.include_role:
    name: cloudvip.ha.{{ cloudvip_model.engine }}
    tasks_from: "{{ 'vips' if inventory_hostname in run_plan.short_path else 'main' }}"
    rolespec_validate: false

- name: Reload what has changed
  ansible.builtin.meta: flush_handlers

- name: Skip clusters with a failed node
  ansible.builtin.import_tasks: skip_failed_clusters.yml

- name: Verify that the cloud, the interfaces and the engine agree
  ansible.builtin.import_role:
    name: cloudvip.ha.vip_agent
    tasks_from: verify
    rolespec_validate: false

- name: Skip clusters with a failed node
  ansible.builtin.import_tasks: skip_failed_clusters.yml

- name: Clean up after the old configuration, unless only the VIPs differ
  ansible.builtin.include_tasks: clean_up.yml
  when: inventory_hostname not in run_plan.short_path

# The next play deletes the objects that this run's inventory does not have.
- name: Go on when all nodes have switched
  ansible.builtin.import_tasks: next_phase.yml
