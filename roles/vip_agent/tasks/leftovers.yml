---
- name: Leftovers | Work out the node's configuration without the VIPs and groups that have gone
  cloudvip.ha.call:
    function: plan_agent_cleanup
  register: __vip_agent_plan

- name: Leftovers | Forget the former groups and interfaces of VIPs
  cloudvip.ha.templates:
    record: vip_agent
    files: "{{ __vip_agent_config_files }}"
  when: __vip_agent_plan.drift.paths is truthy

- name: Leftovers | Give the interfaces without VIPs back to the network managers
  ansible.builtin.import_tasks: interfaces.yml

- name: Leftovers | Note what the role declares now
  cloudvip.ha.record:
    role: vip_agent
    declared: "{{ __vip_agent_plan.drift.declared }}"
  when: __vip_agent_plan.drift.declares_anew
