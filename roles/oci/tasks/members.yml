---
- name: Members | Check
  ansible.builtin.import_tasks: step.yml
  vars:
    __oci_function: check_cloud_members
    __oci_title: Refuse machines that are not the cluster's
