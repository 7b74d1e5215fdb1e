---
- name: Former_router | Read whether the node forwarded before it became a router
  cloudvip.ha.record:
    role: node
    settings: [net.ipv4.ip_forward]
  register: __node_recorded

- name: Former_router | Find out whether the node's owner needs forwarding
  cloudvip.ha.former_router:
    model: "{{ __node_later_model }}"
    before: "{{ __node_recorded.former_settings }}"
  register: __node_former_router

- name: Former_router | Switch forwarding off, or keep the interfaces apart if containers or VPNs need it
  ansible.builtin.command:
    argv: "{{ __node_former_router.command }}"
  changed_when: true
  when: __node_former_router.command is truthy
