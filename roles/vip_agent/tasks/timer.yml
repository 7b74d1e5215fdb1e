---
- name: Timer | Configure the interfaces at each boot and every 30 s
  ansible.builtin.systemd_service:
    name: cloudvip-interfaces.timer
    enabled: "{{ __vip_agent_timer_state == 'started' }}"
    state: "{{ __vip_agent_timer_state }}"
  register: __vip_agent_timer
  vars:
    __vip_agent_timer_state: "{{ 'started' if __vip_agent_config.interfaces or __vip_agent_config.shared_interfaces else 'stopped' }}"
  when:
    # If the run comes here a second time, this task may have changed what `node_info` found.
    - __vip_agent_timer is defined or 'cloudvip-interfaces.timer' not in __vip_agent_found[__vip_agent_timer_state] | default([])
    # In check mode, a new node does not have the unit yet.
    - not (ansible_check_mode and __vip_agent_program | default({}) is changed)
