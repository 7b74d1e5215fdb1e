---
- name: Removable | Refuse a teardown that would harm others
  ansible.builtin.import_tasks: step.yml
  vars:
    __aws_title: Refuse a teardown that would harm others
    __aws_function: check_cloud_teardown
