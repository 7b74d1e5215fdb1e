---
- name: Open the firewall for the interfaces that NetworkManager has just released from their zone
  ansible.builtin.include_role:
    name: cloudvip.ha.firewall
    rolespec_validate: false
  when: inventory_hostname in __run_plan.losing_zones

- name: Set up a router's routes, SNAT, isolation and connection synchronization
  ansible.builtin.include_role:
    name: cloudvip.ha.router
    # On the short path, the survey has found no drift of the router's services.
    tasks_from: "{{ 'apply' if inventory_hostname in __run_plan.short_path else 'main' }}"
    rolespec_validate: false
  when: cloudvip_model.routing is defined

- name: Run the pending handlers
  ansible.builtin.meta: flush_handlers
