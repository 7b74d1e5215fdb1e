---
# Pacemaker notifies the holder when a group's VIPs change. keepalived cannot do that, so the playbook runs `cloudvip apply`.
- name: Apply | Apply VIP changes to the groups that this node holds
  ansible.builtin.command:
    argv: [/usr/sbin/cloudvip, apply]
  register: __keepalived_applied
  changed_when: __keepalived_applied.stdout != ''
  when: not ansible_check_mode
