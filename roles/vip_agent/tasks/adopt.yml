---
# Another program may have put VIPs on this node. Claim them before the engine starts, or it would stop and restart their group.
- name: Adopt | Claim the VIP groups whose addresses are already on this node
  ansible.builtin.command:
    argv: [/usr/sbin/cloudvip, adopt]
  register: __vip_agent_adopted
  changed_when: __vip_agent_adopted.stdout | length > 0
  when: not ansible_check_mode
