---
- name: References | Give the VIPs their floating IPs
  ansible.builtin.import_tasks: step.yml
  vars:
    __openstack_function: create_cloud_references
    __openstack_title: Give the VIPs their floating IPs
