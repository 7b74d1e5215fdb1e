---
- name: Start | Note the file that the timer for metrics writes
  cloudvip.ha.record:
    role: vip_agent
    files: ["{{ vip_agent_metrics_directory }}/cloudvip.prom"]
  when: vip_agent_metrics | bool

- name: Start | Start the units that keep a history, hand over at shutdown, renew the cloud's token, and write metrics
  ansible.builtin.systemd_service:
    name: "{{ __vip_agent_unit }}"
    enabled: true
    state: started
    # It only starts when the boot is complete, which a hanging unit of somebody else may prevent.
    no_block: "{{ __vip_agent_unit == 'cloudvip-shutdown.service' }}"
  loop: "{{ __vip_agent_units }}"
  loop_control:
    loop_var: __vip_agent_unit
  # In check mode, a new node does not have the units yet.
  when: not (ansible_check_mode and __vip_agent_installed is changed)
