---
- name: Timer | Configure the interfaces at each boot and every 30 s
  ansible.builtin.systemd_service:
    name: cloudvip-interfaces.timer
    enabled: "{{ __vip_agent_timer_state == 'started' }}"
    state: "{{ __vip_agent_timer_state }}"
  register: __vip_agent_timer
  when:
    - __vip_agent_needs_timer
    # In check mode, a new node does not have the unit yet.
    - not (ansible_check_mode and __vip_agent_program | default({}) is changed)
