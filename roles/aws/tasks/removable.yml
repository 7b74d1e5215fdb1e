---
- name: Removable | Refuse a teardown that would delete cloud objects that others still use
  ansible.builtin.import_tasks: call_cloud.yml
  vars:
    __aws_title: Refuse a teardown that would delete cloud objects that others still use
    __aws_function: check_cloud_teardown
