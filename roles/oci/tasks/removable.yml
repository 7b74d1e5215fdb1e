---
- name: Removable | Refuse a teardown that would delete cloud objects that others still use
  cloudvip.ha.oci_objects:
    step: check_teardown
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

- name: Removable | Store the cloud objects that a teardown would delete, for the confirmation prompt
  ansible.builtin.set_fact:
    oci_deletions: "{{ __oci_result.deletions }}"
  when: __oci_result is not skipped
