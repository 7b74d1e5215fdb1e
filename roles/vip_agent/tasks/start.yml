---
- name: Start | Record the metrics file for teardown
  cloudvip.ha.record:
    role: vip_agent
    files: ["{{ vip_agent_metrics_directory }}/cloudvip.prom"]
  when: vip_agent_metrics | bool

- name: Start | Start the units for the event history, the move at shutdown, token renewal and metrics
  ansible.builtin.systemd_service:
    name: "{{ __vip_agent_unit }}"
    enabled: true
    state: started
    # cloudvip-shutdown.service starts only when the boot is complete, which any hanging unit can prevent. So do not wait for it.
    no_block: "{{ __vip_agent_unit == 'cloudvip-shutdown.service' }}"
  loop: "{{ __vip_agent_units }}"
  loop_control:
    loop_var: __vip_agent_unit
  # In check mode, a new node does not have the units yet.
  when: not (ansible_check_mode and __vip_agent_installed is changed)
