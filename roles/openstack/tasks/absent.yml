---
- name: Absent | Delete the cloud objects that the cluster no longer needs
  ansible.builtin.import_tasks: call_cloud.yml
  vars:
    __openstack_function: delete_absent_cloud_objects
    __openstack_title: Delete the cloud objects that the cluster no longer needs

- name: Absent | Show the VIPs' public addresses, and any objects left in the cloud
  ansible.builtin.debug:
    msg: "{{ __openstack_result.messages }}"
  when: __openstack_result.messages | default([]) | length > 0

- name: Absent | Store the security rules of the nodes' interfaces for the verdict
  ansible.builtin.set_fact:
    openstack_examined: "{{ __openstack_result.examined }}"
  when: __openstack_result is not skipped
