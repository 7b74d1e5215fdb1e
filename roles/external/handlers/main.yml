---
- name: External | Reload systemd
  ansible.builtin.systemd_service:
    daemon_reload: true

- name: External | Restart the elector service
  ansible.builtin.command:
    argv: [systemctl, try-restart, cloudvip-elector.service]
  changed_when: true
