---
# Run this after the cluster has released the absent VIPs.
- name: Absent | Delete the cloud objects that the inventory no longer wants
  ansible.builtin.import_tasks: call_cloud.yml
  vars:
    __aws_title: Delete the cloud objects that the inventory no longer wants
    __aws_function: delete_absent_cloud_objects

- name: Absent | Show the VIPs' public addresses, and any objects left in the cloud
  ansible.builtin.debug:
    msg: "{{ __aws_result.messages }}"
  when: inventory_hostname == __aws_first_node and __aws_result.messages | length > 0

- name: Absent | Store the security rules of the nodes' interfaces for the verdict
  ansible.builtin.set_fact:
    aws_examined: "{{ __aws_result.examined }}"
  when: inventory_hostname == __aws_first_node
