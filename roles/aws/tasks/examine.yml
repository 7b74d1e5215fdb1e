---
- name: Examine | Run the read-only comparison with the cloud
  ansible.builtin.import_tasks: call_cloud.yml
  vars:
    __aws_function: examine_cloud
    __aws_title: Check that the cloud has all objects that clients and a failover need

- name: Examine | Store the result of the cloud check for status.yml
  ansible.builtin.set_fact:
    aws_examined: "{{ __aws_result.examined }}"
  when: __aws_result is not skipped
