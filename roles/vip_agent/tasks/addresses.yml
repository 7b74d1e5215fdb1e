---
- name: Addresses | Set addresses, routing tables and rules
  ansible.builtin.command:
    argv: [/usr/sbin/cloudvip, interfaces, apply]
  register: __vip_agent_applied
  changed_when: __vip_agent_applied.stdout != ''
  when: not ansible_check_mode
