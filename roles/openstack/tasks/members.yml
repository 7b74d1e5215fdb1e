---
- name: Members | Refuse machines that are not the cluster's
  ansible.builtin.import_tasks: step.yml
  vars:
    __openstack_function: check_cloud_members
    __openstack_title: Refuse machines that are not the cluster's
