---
- name: Addresses | Apply the interfaces' addresses, routing tables and policy routing rules
  ansible.builtin.command:
    argv: [/usr/sbin/cloudvip, interfaces, apply]
  register: __vip_agent_applied
  changed_when: __vip_agent_applied.stdout != ''
  when: not ansible_check_mode
