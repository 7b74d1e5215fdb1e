---
- name: Examine | Check that the cloud has all objects that clients and a failover need
  cloudvip.ha.oci_objects:
    step: examine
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

- name: Examine | Store the result of the cloud check for status.yml
  ansible.builtin.set_fact:
    oci_examined: "{{ __oci_result.examined }}"
  when: __oci_result is not skipped
