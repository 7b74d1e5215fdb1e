---
- name: Absent | Take away
  ansible.builtin.import_tasks: step.yml
  vars:
    __oci_function: delete_absent_cloud_objects
    __oci_title: Delete or give back what the inventory does not want any more

- name: Absent | Say which public addresses the VIPs have, and what stays in the cloud
  ansible.builtin.debug:
    msg: "{{ __oci_done.said }}"
  when: __oci_done.said | default([]) | length > 0
