---
- name: Remove | Check whether the role has written a configuration file for Oracle's ocid daemon
  ansible.builtin.stat:
    path: "{{ __node_ocid_file }}"
  register: __node_ocid_file_stat

- name: Remove | Delete the role's configuration files for sysctls and automatic updates
  cloudvip.ha.record:
    role: node
    state: absent
  register: node_removed

- name: Remove | Restart ocid so that it configures the interfaces again
  ansible.builtin.include_tasks: ocid.yml
  when: __node_ocid_file_stat.stat.exists
