---
- name: Remove | Delete the cluster's cloud objects
  ansible.builtin.import_tasks: call_cloud.yml
  vars:
    __oci_function: delete_all_cloud_objects
    __oci_title: Delete the cluster's cloud objects, and untag the adopted ones

- name: Remove | Show the objects that the teardown has left in the cloud
  ansible.builtin.debug:
    msg: "{{ __oci_result.messages }}"
  when: __oci_result.messages | default([]) | length > 0
