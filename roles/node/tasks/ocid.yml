---
# The module systemd_service has no try-restart, and would start an ocid that an operator has stopped.
- name: Ocid | Restart Oracle's ocid daemon if it is running  # noqa: command-instead-of-module
  ansible.builtin.command:
    argv: [systemctl, try-restart, ocid.service]
  register: __node_restarted
  changed_when: __node_restarted.rc == 0
  # Exit status 5: the unit does not exist.
  failed_when: __node_restarted.rc not in [0, 5]
