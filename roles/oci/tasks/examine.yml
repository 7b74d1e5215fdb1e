---
- name: Examine | Run the read-only comparison with the cloud
  ansible.builtin.import_tasks: call_cloud.yml
  vars:
    __oci_function: examine_cloud
    __oci_title: Check that the cloud has all objects that clients and a failover need

- name: Examine | Store the result of the cloud check for status.yml
  ansible.builtin.set_fact:
    oci_examined: "{{ __oci_result.examined }}"
  when: __oci_result is not skipped
