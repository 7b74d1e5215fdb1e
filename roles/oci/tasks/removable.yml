---
- name: Removable | Check
  ansible.builtin.import_tasks: step.yml
  vars:
    __oci_function: check_cloud_teardown
    __oci_title: Refuse to delete what something else needs
