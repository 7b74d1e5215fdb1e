---
- name: Examine | Compare
  ansible.builtin.import_tasks: step.yml
  vars:
    __aws_function: examine_cloud
    __aws_title: Look in the cloud for all that clients and a failover need

- name: Examine | Store what the cloud lacks
  ansible.builtin.set_fact:
    aws_examined: "{{ __aws_done.examined }}"
  when: __aws_done is not skipped
