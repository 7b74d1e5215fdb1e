---
- name: References | Lead to the VIPs
  ansible.builtin.import_tasks: step.yml
  vars:
    __oci_function: create_cloud_references
    __oci_title: Give the VIPs their public IPs and route rules
