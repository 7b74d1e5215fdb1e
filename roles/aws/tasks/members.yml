---
- name: Members | Check that the nodes are the cluster's members as recorded in the cloud
  ansible.builtin.import_tasks: call_cloud.yml
  vars:
    __aws_title: Check that the nodes are the cluster's members as recorded in the cloud
    __aws_function: check_cloud_members
