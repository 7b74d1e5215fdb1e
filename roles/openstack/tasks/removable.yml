---
- name: Removable | Refuse a teardown that would harm another cluster
  cloudvip.ha.openstack_objects:
    step: check_teardown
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

- name: Removable | Store the cloud objects that a teardown would delete, for the confirmation prompt
  ansible.builtin.set_fact:
    openstack_deletions: "{{ __openstack_result.deletions }}"
  when: __openstack_result is not skipped
