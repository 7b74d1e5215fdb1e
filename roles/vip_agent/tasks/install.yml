---
- name: Install | Stop cloudvip-metrics.timer before its unit is deleted
  ansible.builtin.systemd_service:
    name: cloudvip-metrics.timer
    enabled: false
    state: stopped
  when: not vip_agent_metrics | bool and '/etc/systemd/system/cloudvip-metrics.timer' in __vip_agent_plan.drift.paths

# A running timer may write the file as soon as its unit names a new directory. The record would then back it up as the user's.
- name: Install | Record the metrics file for teardown
  cloudvip.ha.record:
    role: vip_agent
    files: ["{{ vip_agent_metrics_directory }}/cloudvip.prom"]
  when: vip_agent_metrics | bool

- name: Install | Write the agent's archive, entry points and units
  cloudvip.ha.templates:
    record: vip_agent
    program: "{{ __vip_agent_program }}"
    files: "{{ __vip_agent_entry_points + __vip_agent_system_files + __vip_agent_plan.cloud_files }}"
  register: __vip_agent_installed
  notify:
    - Vip_agent | Create the runtime directory
    - Vip_agent | Reload systemd
    - Vip_agent | Reload cloudvip-vrrp.service

# Reload cloudvip-vrrp.service before the new config.json is written. On a reload it looks up the groups of which keepalived is master, and keepalived
# still has the old configuration.
- name: Install | Reload systemd and the agent's services if their files have changed
  ansible.builtin.meta: flush_handlers
