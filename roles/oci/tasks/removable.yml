---
- name: Removable | Refuse a teardown that would delete cloud objects that others still use
  ansible.builtin.import_tasks: call_cloud.yml
  vars:
    __oci_function: check_cloud_teardown
    __oci_title: Refuse a teardown that would delete cloud objects that others still use

- name: Removable | Store what a teardown would delete, for its question
  ansible.builtin.set_fact:
    oci_deletions: "{{ __oci_result.deletions }}"
  when: __oci_result is not skipped
