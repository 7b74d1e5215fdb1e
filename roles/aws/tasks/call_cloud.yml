---
# Calls the cloud API from the controller, once per cluster.
- name: "Call cloud | {{ __aws_title }}"
  cloudvip.ha.call:
    function: "{{ __aws_function }}"
    runs: [cloudvip.ha.aws_cluster]
    cloud: aws
    model: "{{ aws_model }}"
    nodes: "{{ aws_nodes }}"
    former: "{{ aws_former_nodes }}"
    connection: "{{ __aws_connection }}"
    settings: "{{ __aws_settings }}"
    earlier: "{{ __aws_result | default({}) }}"
  register: __aws_result
  when: inventory_hostname == __aws_first_node
  delegate_to: localhost
  vars:
    # Set the variable, because an `ansible_become` in the inventory would override the keyword `become`.
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
