---
- name: Remove | Delete the cluster's objects
  ansible.builtin.import_tasks: step.yml
  vars:
    __aws_title: Delete the cluster's objects
    __aws_function: delete_all_cloud_objects

- name: Remove | Say what a person has to know
  ansible.builtin.debug:
    msg: "{{ __aws_done.said }}"
  when: inventory_hostname == __aws_first_node and __aws_done.said | length > 0
