---
- name: Remove | Delete the cluster's cloud objects
  ansible.builtin.import_tasks: call_cloud.yml
  vars:
    __aws_title: Delete the cluster's cloud objects
    __aws_function: delete_all_cloud_objects

- name: Remove | Show the objects that the teardown has left in the cloud
  ansible.builtin.debug:
    msg: "{{ __aws_result.messages }}"
  when: inventory_hostname == __aws_first_node and __aws_result.messages | length > 0
