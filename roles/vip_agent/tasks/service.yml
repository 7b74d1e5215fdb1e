---
- name: Service | Start the units that renew the cloud's token and keep a history of what moves
  ansible.builtin.systemd_service:
    name: "{{ __vip_agent_helper }}"
    enabled: true
    state: started
  loop: "{{ __vip_agent_helpers }}"
  loop_control:
    loop_var: __vip_agent_helper
  when:
    - __vip_agent_program is changed or __vip_agent_helper not in node_found.started | default([])
    # In check mode, a new node does not have the units yet.
    - not (ansible_check_mode and __vip_agent_program is changed)
