---
# The controller works once for the cluster.
- name: "Step | {{ __aws_title }}"
  cloudvip.ha.call:
    function: "{{ __aws_function }}"
    cloud: aws
    model: "{{ aws_model }}"
    nodes: "{{ aws_nodes }}"
    former: "{{ aws_former_nodes }}"
    connection: "{{ __aws_connection }}"
    settings: "{{ __aws_settings }}"
    earlier: "{{ __aws_done | default({}) }}"
  register: __aws_done
  when: inventory_hostname == __aws_first_node
  delegate_to: localhost
  vars:
    # Not the keyword `become`: a variable of the inventory would override it.
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
