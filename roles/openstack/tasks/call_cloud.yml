---
- name: "{{ __openstack_title }}"
  cloudvip.ha.call:
    function: "{{ __openstack_function }}"
    runs: [cloudvip.ha.openstack_cluster]
    cloud: openstack
    model: "{{ openstack_model }}"
    nodes: "{{ openstack_nodes }}"
    former: "{{ openstack_former_nodes }}"
    connection: "{{ __openstack_connection }}"
    settings: "{{ __openstack_settings | combine(__openstack_extra_settings) }}"
    earlier: "{{ __openstack_result | default({}) }}"
  register: __openstack_result
  when: inventory_hostname == __openstack_present_nodes | first
  delegate_to: localhost
  vars:
    # Set the variable, because an `ansible_become` in the inventory would override the keyword `become`.
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    __openstack_extra_settings:
      external_network: "{{ openstack_external_network }}"
      problems: "{{ __openstack_credential.problems | default([]) }}"
