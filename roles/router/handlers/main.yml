---
- name: Router | Reload systemd
  ansible.builtin.systemd_service:
    daemon_reload: true

# Routes, rules and connections stay in the kernel meanwhile, and the nodes then send each other all connections again.
- name: Router | Restart its services
  ansible.builtin.command:
    argv: "{{ ['systemctl', 'try-restart'] + __router_units }}"
  changed_when: true
