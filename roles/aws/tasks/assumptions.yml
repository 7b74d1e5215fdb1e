---
- name: Assumptions | Call the cloud API from the controller, once per cluster
  when: inventory_hostname == __aws_first_node
  delegate_to: localhost
  vars:
    # Set the variable, because an `ansible_become` in the inventory would override the keyword `become`.
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  module_defaults:
    group/cloudvip.ha.aws: "{{ __aws_connection | dict2items | selectattr('value') | items2dict }}"
  block:
    - name: Assumptions | Move an unused test address between two nodes
      cloudvip.ha.aws_assumptions:
        interfaces: "{{ aws_nodes[:2] | map('extract', hostvars, ['ansible_facts', 'cloudvip_vnic', 'vnics', 0, 'vnic_id']) | list }}"
        address: "{{ aws_free_address }}"
      register: __aws_assumptions

    - name: Assumptions | Report whether the cloud API behaves as cloudvip assumes
      ansible.builtin.assert:
        that: __aws_assumptions.facts.values() is all
        success_msg: "{{ __aws_assumptions.facts | list + ['The move took ' ~ __aws_assumptions.move_ms ~ ' ms.'] }}"
        fail_msg: "Not all assumptions hold in this region: {{ __aws_assumptions.facts }}"
