---
- name: Elector | Write the unit of the elector service
  cloudvip.ha.templates:
    record: external
    files: "{{ __external_files }}"
  register: __external_written
  notify:
    - External | Reload systemd
    - External | Restart the elector service

- name: Elector | Reload systemd if the unit has changed
  ansible.builtin.meta: flush_handlers

- name: Elector | Start the elector service
  ansible.builtin.systemd_service:
    name: cloudvip-elector.service
    enabled: true
    state: started
  # In check mode, a new node does not have the unit yet.
  when: not (ansible_check_mode and __external_written is changed)
