---
# Bring new interfaces up before config.json lists them: a node cannot take over a group that has a VIP on an interface that is down.
- name: New interfaces | Enable the timer that configures the interfaces at boot and after an interrupted run
  ansible.builtin.systemd_service:
    name: cloudvip-interfaces.timer
    enabled: true
    state: started

- name: New interfaces | Bring the new interfaces up
  ansible.builtin.command:
    argv: [ip, link, set, dev, "{{ __vip_agent_interface }}", up]
  changed_when: true
  loop: "{{ __vip_agent_plan.new_interfaces }}"
  loop_control:
    loop_var: __vip_agent_interface
