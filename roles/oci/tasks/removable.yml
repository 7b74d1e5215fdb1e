---
- name: Removable | Work on the controller, once for the cluster
  when: inventory_hostname == __oci_present_nodes | first
  delegate_to: localhost
  vars:
    # Not the keyword `become`: a variable of the inventory would override it.
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  module_defaults:
    group/cloudvip.ha.oci: "{{ __oci_connection }}"
  block:
    - name: Removable | Refuse to delete what something else needs
      cloudvip.ha.oci_plan:
        step: removable
        model: "{{ oci_model }}"
        nodes: "{{ oci_nodes }}"
      register: __oci_removable
