---
# With the old configuration, a holder would take a change of its group as done.
- name: Skip clusters with a failed node
  ansible.builtin.import_tasks: whole.yml

# A VIP may have changed its group, or something else may serve a new one.
- name: Claim the VIPs that a node serves already
  ansible.builtin.import_role:
    name: cloudvip.ha.vip_agent
    tasks_from: adopt
    rolespec_validate: false

- name: Skip clusters with a failed node
  ansible.builtin.import_tasks: whole.yml

# Each role first stops the other engine. No VIP moves.
- name: Let the engine of the inventory serve the VIPs
  ansible.builtin.include_role:
    name: cloudvip.ha.{{ cloudvip_model.engine }}
    tasks_from: "{{ switch_entry }}"
    rolespec_validate: false

- name: Reload what has changed
  ansible.builtin.meta: flush_handlers

- name: Skip clusters with a failed node
  ansible.builtin.import_tasks: whole.yml

- name: Verify that the cloud, the interfaces and the engine agree
  ansible.builtin.import_role:
    name: cloudvip.ha.vip_agent
    tasks_from: verify
    rolespec_validate: false

- name: Skip clusters with a failed node
  ansible.builtin.import_tasks: whole.yml

# Before a router loses its isolation.
- name: Close what only the old configuration needed in the firewall
  ansible.builtin.include_role:
    name: cloudvip.ha.firewall
    tasks_from: close
    rolespec_validate: false
  when: "'firewall' in run_plan.roles[inventory_hostname]"

- name: Remove the kernel settings that only the old configuration needed
  ansible.builtin.import_role:
    name: cloudvip.ha.node
    tasks_from: prune
    rolespec_validate: false

- name: Remove the services of a router if the inventory has no routes, SNAT or isolation
  ansible.builtin.include_role:
    name: cloudvip.ha.router
    tasks_from: remove
    rolespec_validate: false
  when: ansible_facts['cloudvip_vnic'].site.routing | default(false) and cloudvip_model.routing is undefined

# The next play deletes the objects that this run's inventory does not have.
- name: Go on when all nodes have switched
  ansible.builtin.import_tasks: next_phase.yml
