---
- name: Call cloud | {{ __oci_title }}
  cloudvip.ha.call:
    function: "{{ __oci_function }}"
    runs: [cloudvip.ha.oci_cluster]
    cloud: oci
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
    # Set the variable, because an `ansible_become` in the inventory would override the keyword `become`.
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
