---
- name: Remove | Take away
  ansible.builtin.import_tasks: step.yml
  vars:
    __oci_function: delete_all_cloud_objects
    __oci_title: Delete the cluster's objects, and give back those that it has only used

- name: Remove | Say what stays in the cloud
  ansible.builtin.debug:
    msg: "{{ __oci_done.said }}"
  when: __oci_done.said | default([]) | length > 0
