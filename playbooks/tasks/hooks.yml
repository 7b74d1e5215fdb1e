---
- name: Refuse hooks whose programs a node could not run
  cloudvip.ha.hook_programs:
    notify: "{{ vip_agent_notify | default(cloudvip_notify) }}"
  become: true
  when: cloudvip_notify | default([]) is truthy
