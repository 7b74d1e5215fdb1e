---
- name: Remove | Delete the cluster's objects
  ansible.builtin.import_tasks: step.yml
  vars:
    __openstack_function: delete_all_cloud_objects
    __openstack_title: Delete the cluster's objects

- name: Remove | Say what is in the cloud
  ansible.builtin.debug:
    msg: "{{ __openstack_done.said }}"
  when: __openstack_done.said | default([]) | length > 0
