---
- name: Removable | Refuse a teardown that would harm another cluster
  ansible.builtin.import_tasks: call_cloud.yml
  vars:
    __openstack_function: check_cloud_teardown
    __openstack_title: Refuse a teardown that would harm another cluster
