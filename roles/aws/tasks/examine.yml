---
- name: Examine | Check that the cloud has all objects that clients and a failover need
  cloudvip.ha.aws_objects:
    step: examine
    model: "{{ aws_model }}"
    nodes: "{{ aws_nodes }}"
    former: "{{ aws_former_nodes }}"
    connection: "{{ __aws_connection }}"
    settings: "{{ __aws_settings }}"
  register: __aws_result
  when: inventory_hostname == __aws_first_node
  delegate_to: localhost
  vars:
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"

- name: Examine | Store the result of the cloud check for status.yml
  ansible.builtin.set_fact:
    aws_examined: "{{ __aws_result.examined }}"
  when: __aws_result is not skipped
