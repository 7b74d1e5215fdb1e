---
# The module systemd_service has no try-restart, and would start an ocid that somebody has stopped.
- name: Ocid | Restart it if it runs  # noqa: command-instead-of-module
  ansible.builtin.command:
    argv: [systemctl, try-restart, ocid.service]
  register: __node_restarted
  changed_when: __node_restarted.rc == 0
  # 5: there is no such unit.
  failed_when: __node_restarted.rc not in [0, 5]
