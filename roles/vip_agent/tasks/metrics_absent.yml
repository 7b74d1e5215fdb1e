---
- name: Metrics_absent | Stop the timer that writes them
  ansible.builtin.systemd_service:
    name: cloudvip-metrics.timer
    state: stopped

# node_exporter would go on reading the last metrics for ever.
- name: Metrics_absent | Remove the units and the last metrics
  cloudvip.ha.files:
    record: vip_agent
    files: []
    absent:
      - /etc/systemd/system/cloudvip-metrics.timer
      - /etc/systemd/system/cloudvip-metrics.service
      - "{{ vip_agent_metrics_directory }}/cloudvip.prom"
  notify: Vip_agent | Reload systemd
