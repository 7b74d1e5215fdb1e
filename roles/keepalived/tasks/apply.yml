---
# Pacemaker tells a holder that its group has changed. keepalived cannot, so the playbook does.
- name: Apply | Let the holders apply changes of their groups
  ansible.builtin.command:
    argv: [/usr/sbin/cloudvip, apply]
  register: __keepalived_applied
  changed_when: __keepalived_applied.stdout != ''
  when: not ansible_check_mode
