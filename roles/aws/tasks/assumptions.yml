---
- name: Assumptions | Work on the controller, once for the cluster
  when: inventory_hostname == __aws_first_node
  delegate_to: localhost
  vars:
    # Not the keyword `become`: a variable of the inventory would override it.
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  module_defaults:
    group/cloudvip.ha.aws: "{{ __aws_connection | dict2items | selectattr('value') | items2dict }}"
  block:
    - name: Assumptions | Move an address between two nodes
      cloudvip.ha.aws_assumptions:
        interfaces: "{{ aws_nodes[:2] | map('extract', hostvars, ['ansible_facts', 'cloudvip_vnic', 'vnics', 0, 'vnic_id']) | list }}"
        address: "{{ aws_free_address }}"
      register: __aws_tried

    - name: Assumptions | Report which assumptions hold
      ansible.builtin.assert:
        that: __aws_tried.facts.values() is all
        success_msg: "{{ __aws_tried.facts | list + ['The move took ' ~ __aws_tried.move_ms ~ ' ms.'] }}"
        fail_msg: "Not all assumptions hold in this region: {{ __aws_tried.facts }}"
