---
- name: Members | Check that the nodes are the cluster's members as recorded in the cloud
  cloudvip.ha.oci_objects:
    step: check_members
    model: "{{ oci_model }}"
    nodes: "{{ oci_nodes }}"
    former: "{{ oci_former_nodes }}"
    connection: "{{ __oci_connection }}"
    settings: "{{ __oci_settings }}"
  register: __oci_result
  when: inventory_hostname == __oci_present_nodes | first
  delegate_to: localhost
  vars:
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
