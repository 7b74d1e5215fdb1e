---
- name: Metrics | Note the file that the timer writes
  cloudvip.ha.record:
    role: vip_agent
    files: ["{{ vip_agent_metrics_directory }}/cloudvip.prom"]
  when: vip_agent_metrics | bool

- name: Metrics | Start the timer that writes them
  ansible.builtin.systemd_service:
    name: cloudvip-metrics.timer
    enabled: true
    state: started
  when:
    - vip_agent_metrics | bool
    # In check mode, the node may not have the unit yet.
    - not (ansible_check_mode and __vip_agent_program is changed)

- name: Metrics | Stop writing them
  ansible.builtin.include_tasks: metrics_absent.yml
  when: not vip_agent_metrics | bool
