---
- name: Ufw | Note which files change, in case the run breaks off before they are loaded
  cloudvip.ha.record:
    role: firewall
    writing: "{{ __firewall_plan.drift.writing }}"
  when: __firewall_plan.drift.writing is truthy

- name: Ufw | Write the unit that opens the cluster's ports in front of ufw
  cloudvip.ha.templates:
    record: firewall
    files: "{{ __firewall_ufw_files }}"
  register: __firewall_ufw_written

# ufw's own chains have the same rules, so a restart closes nothing.
- name: Ufw | Start it
  ansible.builtin.systemd_service:
    name: cloudvip-ufw.service
    enabled: true
    state: "{{ 'restarted' if __firewall_ufw_written is changed else 'started' }}"
    daemon_reload: true
  when: not (ansible_check_mode and __firewall_ufw_written is changed)
