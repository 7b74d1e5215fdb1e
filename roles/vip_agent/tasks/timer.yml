---
- name: Timer | Configure the interfaces at each boot and every 30 s
  ansible.builtin.systemd_service:
    name: cloudvip-interfaces.timer
    enabled: "{{ __vip_agent_timer_state == 'started' }}"
    state: "{{ __vip_agent_timer_state }}"
  vars:
    __vip_agent_timer_state: "{{ 'started' if __vip_agent_config.interfaces or __vip_agent_config.shared_interfaces else 'stopped' }}"
  when:
    - __vip_agent_configured is changed or 'cloudvip-interfaces.timer' not in node_found[__vip_agent_timer_state] | default([])
    # In check mode, a new node does not have the unit yet.
    - not (ansible_check_mode and __vip_agent_program | default({}) is changed)
