---
# The first phase of the full path: stop engines that must not run, and add packages, kernel settings and open ports.

- name: Note that a run disables the engine, which its role must not take for a person's decision
  cloudvip.ha.record:
    role: "{{ cloudvip_model.engine }}"
    pending_files: ["/etc/systemd/system/multi-user.target.wants/{{ run_refusals.stopping[0].name }}"]
  when: run_refusals.stopping | length > 0

# A node with a new address hears no peer, so its engine would claim the VIPs as soon as the configuration had that address.
- name: Stop the engine on nodes that have a new address
  ansible.builtin.systemd_service:
    name: "{{ stopping_unit.name }}"
    enabled: "{{ stopping_unit.enabled | default(omit) }}"
    state: stopped
  loop: "{{ run_refusals.stopping }}"
  loop_control:
    loop_var: stopping_unit
    label: "{{ stopping_unit.name }}"

# Early, because such a node is about to get the program and the open ports with which it could claim VIPs.
- name: Stop the old cluster on nodes that were removed and come back
  ansible.builtin.import_role:
    name: cloudvip.ha.pacemaker
    tasks_from: rejoin
    rolespec_validate: false

- name: Set up what the other roles need
  ansible.builtin.include_role:
    name: cloudvip.ha.node
    rolespec_validate: false
  when: "'node' in run_plan.roles[inventory_hostname]"

- name: Let the nodes reach each other
  ansible.builtin.include_role:
    name: cloudvip.ha.firewall
    rolespec_validate: false
  when: "'firewall' in run_plan.roles[inventory_hostname]"

- name: Install the programs with which the trial checks a router's rules
  ansible.builtin.include_role:
    name: cloudvip.ha.router
    tasks_from: prepare
    rolespec_validate: false
  when: cloudvip_model.routing is defined
