---
# Do this first: a network manager that configures one of these interfaces removes its VIPs.
- name: Interfaces | Keep network managers from removing VIPs
  cloudvip.ha.templates:
    record: vip_agent
    files: "{{ __vip_agent_network_files }}"
  notify:
    - Vip_agent | Reload NetworkManager
    - Vip_agent | Restart systemd-networkd
  when: __vip_agent_plan.drift.writing is truthy

- name: Interfaces | Reload the network managers if their files have changed
  ansible.builtin.meta: flush_handlers

- name: Interfaces | Set their addresses, routing tables and rules
  ansible.builtin.import_tasks: addresses.yml
