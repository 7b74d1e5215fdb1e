---
- name: References | Create the VIPs' floating IPs
  cloudvip.ha.openstack_objects:
    step: create_references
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
