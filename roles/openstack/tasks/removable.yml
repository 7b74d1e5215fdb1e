---
- name: Removable | Refuse a teardown that would harm another cluster
  ansible.builtin.import_tasks: call_cloud.yml
  vars:
    __openstack_function: check_cloud_teardown
    __openstack_title: Refuse a teardown that would harm another cluster

- name: Removable | Store what a teardown would delete, for its question
  ansible.builtin.set_fact:
    openstack_deletions: "{{ __openstack_result.deletions }}"
  when: __openstack_result is not skipped
