---
- name: Absent | Delete the cloud objects that the cluster no longer needs
  cloudvip.ha.openstack_objects:
    step: delete_absent
    model: "{{ openstack_model }}"
    nodes: "{{ openstack_nodes }}"
    former: "{{ openstack_former_nodes }}"
    connection: "{{ __openstack_connection }}"
    settings: "{{ __openstack_all_settings }}"
    earlier: "{{ __openstack_result | default({}) }}"
  register: __openstack_result
  when: inventory_hostname == __openstack_present_nodes | first
  delegate_to: localhost
  vars:
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"

- name: Absent | Show the VIPs' public addresses, and any objects left in the cloud
  ansible.builtin.debug:
    msg: "{{ __openstack_result.messages }}"
  when: __openstack_result.messages | default([]) | length > 0

- name: Absent | Store the security rules for the verdict, and the run's changes in the cloud
  ansible.builtin.set_fact:
    openstack_examined: "{{ __openstack_result.examined }}"
    openstack_changes: "{{ __openstack_result.applied }}"
  when: __openstack_result is not skipped
