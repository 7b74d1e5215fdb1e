---
- name: Members | Check that the nodes are the cluster's members as recorded in the cloud
  ansible.builtin.import_tasks: call_cloud.yml
  vars:
    __openstack_function: check_cloud_members
    __openstack_title: Check that the nodes are the cluster's members as recorded in the cloud
