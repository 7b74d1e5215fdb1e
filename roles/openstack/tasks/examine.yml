---
- name: Examine | Check that the cloud has all objects that clients and a failover need
  cloudvip.ha.openstack_objects:
    step: examine
    model: "{{ openstack_model }}"
    nodes: "{{ openstack_nodes }}"
    former: "{{ openstack_former_nodes }}"
    connection: "{{ __openstack_connection }}"
    settings: "{{ __openstack_all_settings }}"
  register: __openstack_result
  when: inventory_hostname == __openstack_present_nodes | first
  delegate_to: localhost
  vars:
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"

- name: Examine | Store the result of the cloud check for status.yml
  ansible.builtin.set_fact:
    openstack_examined: "{{ __openstack_result.examined }}"
  when: __openstack_result is not skipped
