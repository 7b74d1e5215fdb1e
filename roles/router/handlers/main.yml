---
- name: Router | Reload systemd
  ansible.builtin.systemd_service:
    daemon_reload: true

# Routes, rules and conntrack entries stay in the kernel during the restart. The nodes then resynchronise all connections.
- name: Router | Restart the router services
  ansible.builtin.command:
    argv: "{{ ['systemctl', 'try-restart'] + __router_units }}"
  changed_when: true
