---
# Do this first, because a network manager that reconfigures an interface removes its VIPs.
- name: Interfaces | Keep network managers from removing VIPs
  cloudvip.ha.templates:
    record: vip_agent
    files: "{{ __vip_agent_network_files }}"
  notify:
    - Vip_agent | Reload NetworkManager
    - Vip_agent | Restart systemd-networkd
  when: __vip_agent_plan.drift.pending_files is truthy

- name: Interfaces | Reload the network managers if their files have changed
  ansible.builtin.meta: flush_handlers

- name: Interfaces | Apply the interfaces' addresses, routing tables and policy routing rules
  ansible.builtin.import_tasks: addresses.yml

- name: Interfaces | Start or stop the interface repair timer and the health service, as the VIPs require
  ansible.builtin.systemd_service:
    name: "{{ __vip_agent_unit.name }}"
    enabled: "{{ __vip_agent_unit.runs }}"
    state: "{{ 'started' if __vip_agent_unit.runs else 'stopped' }}"
  loop: "{{ __vip_agent_optional_units }}"
  loop_control:
    loop_var: __vip_agent_unit
  when:
    - __vip_agent_plan.drift.others is truthy
    # In check mode, a new node does not have the unit yet.
    - not (ansible_check_mode and __vip_agent_installed | default({}) is changed)
