---
# The first phase of a full run: stop engines that must not run, and add packages, kernel settings and open ports.

# Without this entry in the node's record, the engine's role would assume that an administrator had disabled the unit, and leave it off.
- name: Record that this run is about to disable the engine
  cloudvip.ha.record:
    role: "{{ cloudvip_model.engine }}"
    pending_files: ["/etc/systemd/system/multi-user.target.wants/{{ __run_refusals.stopping[0].name }}"]
  when: __run_refusals.stopping | length > 0

# A node with a new address receives no heartbeats, so its engine would claim the VIPs as soon as its configuration had that address.
- name: Stop the engine on nodes that have a new address
  ansible.builtin.systemd_service:
    name: "{{ stopping_unit.name }}"
    enabled: "{{ stopping_unit.enabled | default(omit) }}"
    state: stopped
  loop: "{{ __run_refusals.stopping }}"
  loop_control:
    loop_var: stopping_unit
    label: "{{ stopping_unit.name }}"

# Do this first: the following roles install the agent and open the ports, with which the node's stale cluster could claim VIPs.
- name: Stop the stale cluster on previously removed nodes that rejoin
  ansible.builtin.import_role:
    name: cloudvip.ha.pacemaker
    tasks_from: rejoin
    rolespec_validate: false

- name: Set up the node's base packages and system settings
  ansible.builtin.include_role:
    name: cloudvip.ha.node
    rolespec_validate: false
  when: "'node' in __run_plan.roles[inventory_hostname]"

- name: Open the firewall for the cluster's traffic
  ansible.builtin.include_role:
    name: cloudvip.ha.firewall
    rolespec_validate: false
  when: "'firewall' in __run_plan.roles[inventory_hostname]"

- name: Install the packages needed to test a router's rules before they are applied
  ansible.builtin.include_role:
    name: cloudvip.ha.router
    tasks_from: prepare
    rolespec_validate: false
  when: cloudvip_model.routing is defined

- name: Run the pending handlers
  ansible.builtin.meta: flush_handlers
