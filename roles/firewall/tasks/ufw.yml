---
- name: Ufw | Record which files will change, so that the next run reloads them if this run is interrupted
  cloudvip.ha.record:
    role: firewall
    pending_files: "{{ __firewall_plan.drift.pending_files }}"
  when: __firewall_plan.drift.pending_files is truthy

- name: Ufw | Write the unit that accepts the cluster's traffic ahead of ufw's chains
  cloudvip.ha.templates:
    record: firewall
    files: "{{ __firewall_ufw_files }}"
  register: __firewall_ufw_written

# ufw's own chains have the same rules, so restarting this unit blocks no traffic.
- name: Ufw | Start cloudvip-ufw.service, or restart it if its rules have changed
  ansible.builtin.systemd_service:
    name: cloudvip-ufw.service
    enabled: true
    state: "{{ 'restarted' if __firewall_ufw_written is changed else 'started' }}"
    daemon_reload: true
  when: not (ansible_check_mode and __firewall_ufw_written is changed)
