---
- name: Configure | Keep automatic updates from restarting the engines
  cloudvip.ha.templates:
    record: node
    files: "{{ __node_files }}"

- name: Configure | Start time synchronisation
  ansible.builtin.systemd_service:
    name: "{{ __node_unit }}"
    enabled: true
    state: started
  loop: "{{ __node_units }}"
  loop_control:
    loop_var: __node_unit
  when: not (ansible_check_mode and __node_installed is changed)
