---
- name: Absent | Delete what the cluster does not need any more
  ansible.builtin.import_tasks: step.yml
  vars:
    __openstack_function: delete_absent_cloud_objects
    __openstack_title: Delete what the cluster does not need any more

- name: Absent | Say what is in the cloud
  ansible.builtin.debug:
    msg: "{{ __openstack_done.said }}"
  when: __openstack_done.said | default([]) | length > 0
