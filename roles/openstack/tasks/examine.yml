---
- name: Examine | Run the read-only comparison with the cloud
  ansible.builtin.import_tasks: call_cloud.yml
  vars:
    __openstack_function: examine_cloud
    __openstack_title: Check that the cloud has all objects that clients and a failover need

- name: Examine | Store the result of the cloud check for status.yml
  ansible.builtin.set_fact:
    openstack_examined: "{{ __openstack_result.examined }}"
  when: __openstack_result is not skipped
