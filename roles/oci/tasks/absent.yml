---
- name: Absent | Delete the cloud objects that the inventory no longer wants, or untag adopted ones
  cloudvip.ha.oci_objects:
    step: delete_absent
    model: "{{ oci_model }}"
    nodes: "{{ oci_nodes }}"
    former: "{{ oci_former_nodes }}"
    connection: "{{ __oci_connection }}"
    settings: "{{ __oci_settings }}"
    earlier: "{{ __oci_result | default({}) }}"
  register: __oci_result
  when: inventory_hostname == __oci_present_nodes | first
  delegate_to: localhost
  vars:
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"

- name: Absent | Show the VIPs' public addresses, and any objects left in the cloud
  ansible.builtin.debug:
    msg: "{{ __oci_result.messages }}"
  when: __oci_result.messages | default([]) | length > 0

- name: Absent | Store the security rules for the verdict, and the run's changes in the cloud
  ansible.builtin.set_fact:
    oci_examined: "{{ __oci_result.examined }}"
    oci_changes: "{{ __oci_new_pods.changes | default([]) + __oci_result.applied }}"
  when: inventory_hostname == __oci_present_nodes | first
