---
- name: Assumptions | Call the cloud API from the controller, once per cluster
  when: inventory_hostname == oci_nodes | first
  delegate_to: localhost
  vars:
    # Set the variable, because an `ansible_become` in the inventory would override the keyword `become`.
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  module_defaults:
    group/cloudvip.ha.oci: "{{ __oci_connection }}"
  block:
    - name: Assumptions | Move an unused test address between two nodes
      cloudvip.ha.oci_assumptions:
        vnic_ids: "{{ oci_nodes[:2] | map('extract', hostvars, ['ansible_facts', 'cloudvip_vnic', 'vnics', 0, 'vnic_id']) | list }}"
        address: "{{ oci_free_address }}"
      register: __oci_assumptions
      # The module deletes its test address, so nothing has changed afterwards.
      changed_when: false

    - name: Assumptions | Report whether the cloud API behaves as cloudvip assumes
      ansible.builtin.assert:
        that: __oci_failed_assumptions | length == 0
        success_msg: "{{ __oci_report }}"
        fail_msg: "{{ ['These assumptions do not hold in this region:'] + __oci_failed_assumptions + __oci_report }}"
      vars:
        __oci_failed_assumptions: "{{ __oci_assumptions.facts | dict2items | rejectattr('value') | map(attribute='key') | list }}"
        __oci_report: "{{ __oci_assumptions.facts | list + ['Moves took ' ~ __oci_assumptions.move_ms | join(', ') ~ ' ms.'] }}"
      when: not ansible_check_mode
