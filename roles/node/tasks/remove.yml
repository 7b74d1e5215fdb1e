---
- name: Remove | Look for the settings of ocid
  ansible.builtin.stat:
    path: "{{ __node_ocid_file }}"
  register: __node_of_ocid

- name: Remove | Delete the settings for the kernel and for automatic updates
  cloudvip.ha.record:
    role: node
    state: absent
  register: node_removed

- name: Remove | Let ocid configure interfaces again
  ansible.builtin.include_tasks: ocid.yml
  when: __node_of_ocid.stat.exists
