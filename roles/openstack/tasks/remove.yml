---
- name: Remove | Delete the cluster's cloud objects
  cloudvip.ha.openstack_objects:
    step: delete_all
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

- name: Remove | Show the objects that the teardown has left in the cloud
  ansible.builtin.debug:
    msg: "{{ __openstack_result.messages }}"
  when: __openstack_result.messages | default([]) | length > 0
