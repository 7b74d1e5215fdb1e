---
- name: References | Create the VIPs' public IPs and route rules
  ansible.builtin.import_tasks: call_cloud.yml
  vars:
    __oci_function: create_cloud_references
    __oci_title: Create the VIPs' public IPs and route rules
