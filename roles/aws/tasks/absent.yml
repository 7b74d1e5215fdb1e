---
# The cluster has released them.
- name: Absent | Delete what the inventory does not want any more
  ansible.builtin.import_tasks: step.yml
  vars:
    __aws_title: Delete what the inventory does not want any more
    __aws_function: delete_absent_cloud_objects

- name: Absent | Say what a person has to know
  ansible.builtin.debug:
    msg: "{{ __aws_done.said }}"
  when: inventory_hostname == __aws_first_node and __aws_done.said | length > 0
