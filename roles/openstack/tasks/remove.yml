---
- name: Remove | Delete the cluster's cloud objects
  ansible.builtin.import_tasks: call_cloud.yml
  vars:
    __openstack_function: delete_all_cloud_objects
    __openstack_title: Delete the cluster's cloud objects

- name: Remove | Show the objects that the teardown has left in the cloud
  ansible.builtin.debug:
    msg: "{{ __openstack_result.messages }}"
  when: __openstack_result.messages | default([]) | length > 0
