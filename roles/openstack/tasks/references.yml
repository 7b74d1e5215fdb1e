---
- name: References | Create the VIPs' floating IPs
  ansible.builtin.import_tasks: call_cloud.yml
  vars:
    __openstack_function: create_cloud_references
    __openstack_title: Create the VIPs' floating IPs
