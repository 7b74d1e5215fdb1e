---
- name: Absent | Delete the cloud objects that the inventory no longer wants
  ansible.builtin.import_tasks: call_cloud.yml
  vars:
    __oci_function: delete_absent_cloud_objects
    __oci_title: Delete the cloud objects that the inventory no longer wants, or untag adopted ones

- name: Absent | Show the VIPs' public addresses, and any objects left in the cloud
  ansible.builtin.debug:
    msg: "{{ __oci_result.messages }}"
  when: __oci_result.messages | default([]) | length > 0

- name: Absent | Store the security rules of the nodes' interfaces for the verdict
  ansible.builtin.set_fact:
    oci_examined: "{{ __oci_result.examined }}"
  when: inventory_hostname == __oci_present_nodes | first
