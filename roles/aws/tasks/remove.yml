---
- name: Remove | Delete the cluster's cloud objects
  cloudvip.ha.aws_objects:
    step: delete_all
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

- name: Remove | Show the objects that the teardown has left in the cloud
  ansible.builtin.debug:
    msg: "{{ __aws_result.messages }}"
  when: inventory_hostname == __aws_first_node and __aws_result.messages | length > 0
