---
- name: Remove | Delete the cluster's cloud objects, and untag the adopted ones
  cloudvip.ha.oci_objects:
    step: delete_all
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

- name: Remove | Show the objects that the teardown has left in the cloud
  ansible.builtin.debug:
    msg: "{{ __oci_result.messages }}"
  when: __oci_result.messages | default([]) | length > 0
