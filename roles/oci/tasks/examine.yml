---
- name: Examine | Compare
  ansible.builtin.import_tasks: step.yml
  vars:
    __oci_function: examine_cloud
    __oci_title: Look in the cloud for all that clients and a failover need

- name: Examine | Store what the cloud lacks
  ansible.builtin.set_fact:
    oci_examined: "{{ __oci_done.examined }}"
  when: __oci_done is not skipped
