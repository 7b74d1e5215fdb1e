---
- name: Members | Refuse machines that are not the cluster's
  ansible.builtin.import_tasks: step.yml
  vars:
    __aws_title: Refuse machines that are not the cluster's
    __aws_function: check_cloud_members
