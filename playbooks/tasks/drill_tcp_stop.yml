---
# Stop the TCP test endpoint `drill_end`. This is a separate file because, on a looped task, ansible_become could not depend on the item.
- name: Stop the TCP test endpoint on {{ drill_end.host }}
  ansible.builtin.file:
    path: "{{ drill_end.file }}"
    state: absent
  changed_when: false
  delegate_to: "{{ drill_end.host }}"
  vars:
    ansible_become: "{{ drill_become[drill_end.host] }}"
  run_once: true
