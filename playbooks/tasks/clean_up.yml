---
# The last phase of a full run: remove the open ports, kernel settings and services that only the old configuration needed.

# Close the firewall first, so that a former router stops forwarding before its isolation rules are removed.
- name: Remove the firewall rules that only the old configuration needed
  ansible.builtin.include_role:
    name: cloudvip.ha.firewall
    tasks_from: close
    rolespec_validate: false
  when: "'firewall' in __run_plan.roles[inventory_hostname]"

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

- name: Run the pending handlers
  ansible.builtin.meta: flush_handlers
