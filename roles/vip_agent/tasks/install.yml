---
- name: Install | Stop the timer for metrics before its unit is deleted
  ansible.builtin.systemd_service:
    name: cloudvip-metrics.timer
    enabled: false
    state: stopped
  when: not vip_agent_metrics | bool and '/etc/systemd/system/cloudvip-metrics.timer' in __vip_agent_plan.drift.paths

- name: Install | Write the program, its entry points and units
  cloudvip.ha.templates:
    record: vip_agent
    program: "{{ __vip_agent_program }}"
    files: "{{ __vip_agent_entry_points + __vip_agent_system_files + __vip_agent_plan.cloud_files }}"
  register: __vip_agent_installed
  notify:
    - Vip_agent | Create the runtime directory
    - Vip_agent | Reload systemd
    - Vip_agent | Reload cloudvip-vrrp.service

# Reload cloudvip-vrrp.service before the new configuration is written: it asks who is master, and keepalived still uses the old configuration.
- name: Install | Reload what has changed
  ansible.builtin.meta: flush_handlers
