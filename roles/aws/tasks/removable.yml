---
- name: Removable | Refuse a teardown that would delete cloud objects that others still use
  cloudvip.ha.aws_objects:
    step: check_teardown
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

- name: Removable | Store the cloud objects that a teardown would delete, for the confirmation prompt
  ansible.builtin.set_fact:
    aws_deletions: "{{ __aws_result.deletions }}"
  when: __aws_result is not skipped
