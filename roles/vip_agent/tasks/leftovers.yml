---
- name: Leftovers | Plan the node's configuration without the removed VIPs and groups
  cloudvip.ha.role_plan:
    role: vip_agent
    model: "{{ vip_agent_model }}"
    final: true
  register: __vip_agent_plan

- name: Leftovers | Rewrite config.json without the VIPs' former groups and interfaces
  cloudvip.ha.templates:
    record: vip_agent
    files: "{{ __vip_agent_config_files }}"
  when: __vip_agent_plan.drift.paths is truthy

- name: Leftovers | Return interfaces that no longer have VIPs to the network managers
  ansible.builtin.import_tasks: interfaces.yml

# The drop-in goes last: it keeps a boot from starting the unit on every node, and tells the next run that this one is unfinished.
- name: Leftovers | Give the units of removed services back
  when: __vip_agent_plan.services.removed is truthy
  block:
    - name: Leftovers | Stop the units, and disable them unless they were enabled before the cluster took control
      cloudvip.ha.record:
        role: vip_agent
        released_units: "{{ __vip_agent_plan.services.removed }}"

    - name: Leftovers | Delete the units' drop-ins
      cloudvip.ha.templates:
        record: vip_agent
        files: "{{ __vip_agent_service_files }}"
      notify: Vip_agent | Reload systemd

- name: Leftovers | Record the role's current list of files, units and users
  cloudvip.ha.record:
    role: vip_agent
    declared: "{{ __vip_agent_plan.drift.declared }}"
  when: __vip_agent_plan.drift.declaration_changed
