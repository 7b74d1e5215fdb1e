---
- name: Make the prober's file
  ansible.builtin.tempfile:
    prefix: cloudvip-drill-
  register: drill_file
  changed_when: false
  delegate_to: "{{ drill_prober }}"
  vars:
    ansible_become: "{{ drill_become[drill_prober] }}"
  run_once: true

# It only sends a few pings until the file says that the holder has seen them: elsewhere, somebody else may have the addresses.
- name: Start the prober
  cloudvip.ha.probe:
    addresses: "{{ drill_planned.pinged | list }}"
    token: "{{ drill_planned.token }}"
    file: "{{ drill_file.path }}"
  async: 1200
  poll: 0
  register: drill_probing
  changed_when: false
  delegate_to: "{{ drill_prober }}"
  vars:
    ansible_become: "{{ drill_become[drill_prober] }}"
  run_once: true

- name: Ask the holder whether it sees the pings
  cloudvip.ha.probe:
    addresses: "{{ drill_planned.pinged | list }}"
    token: "{{ drill_planned.token }}"
    listen: true
  register: drill_captured
  delegate_to: "{{ drill_planned.holder }}"
  become: true
  run_once: true
