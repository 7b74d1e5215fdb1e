---
# By now, the timer is stopped or systemd has loaded the new directory, so nothing writes these files again.
- name: Start | Delete the metrics files that the node no longer updates
  cloudvip.ha.templates:
    record: vip_agent
    files: "{{ __vip_agent_metrics_files }}"
  when: __vip_agent_plan.stale_metrics_files | length > 0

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
