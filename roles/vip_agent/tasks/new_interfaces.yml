---
# Once config.json has a VIP on an interface that is down, the node cannot take over its group.
- name: New interfaces | Have them configured at each boot, and if the run breaks off
  ansible.builtin.systemd_service:
    name: cloudvip-interfaces.timer
    enabled: true
    state: started

- name: New interfaces | Bring them up
  ansible.builtin.command:
    argv: [ip, link, set, dev, "{{ __vip_agent_interface }}", up]
  changed_when: true
  loop: "{{ __vip_agent_plan.new_interfaces }}"
  loop_control:
    loop_var: __vip_agent_interface
