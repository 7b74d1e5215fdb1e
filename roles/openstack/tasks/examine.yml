---
- name: Examine | Compare
  ansible.builtin.import_tasks: step.yml
  vars:
    __openstack_function: examine_cloud
    __openstack_title: Look in the cloud for all that clients and a failover need

- name: Examine | Store what the cloud lacks
  ansible.builtin.set_fact:
    openstack_examined: "{{ __openstack_done.examined }}"
  when: __openstack_done is not skipped
