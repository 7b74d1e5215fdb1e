---
- name: Removable | Refuse a teardown that would delete cloud objects that others still use
  ansible.builtin.import_tasks: call_cloud.yml
  vars:
    __aws_title: Refuse a teardown that would delete cloud objects that others still use
    __aws_function: check_cloud_teardown

- name: Removable | Store what a teardown would delete, for its question
  ansible.builtin.set_fact:
    aws_deletions: "{{ __aws_result.deletions }}"
  when: __aws_result is not skipped
