---
- name: Members | Check that the nodes are the cluster's members as recorded in the cloud
  cloudvip.ha.openstack_objects:
    step: check_members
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
