---
- name: Vips | Apply VIP changes to the groups that this node holds
  ansible.builtin.command:
    argv: [/usr/sbin/cloudvip, apply]
  register: __external_applied
  changed_when: __external_applied.stdout != ''
  when: not ansible_check_mode
