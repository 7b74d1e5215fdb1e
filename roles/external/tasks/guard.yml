---
- name: Guard | Write its unit
  cloudvip.ha.files:
    record: external
    files: "{{ [__external_unit] }}"
  register: __external_written
  notify:
    - External | Reload systemd
    - External | Restart the guard

- name: Guard | Reload systemd if the unit has changed
  ansible.builtin.meta: flush_handlers

- name: Guard | Start it
  ansible.builtin.systemd_service:
    name: cloudvip-elector.service
    enabled: true
    state: started
  # In check mode, a new node does not have the unit yet.
  when: not (ansible_check_mode and __external_written is changed)
