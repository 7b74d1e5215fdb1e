---
# Run this after the cluster has released the absent VIPs.
- name: Absent | Delete the cloud objects that the inventory no longer wants
  cloudvip.ha.aws_objects:
    step: delete_absent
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
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"

- name: Absent | Show the VIPs' public addresses, and any objects left in the cloud
  ansible.builtin.debug:
    msg: "{{ __aws_result.messages }}"
  when: inventory_hostname == __aws_first_node and __aws_result.messages | length > 0

- name: Absent | Store the security rules for the verdict, and the run's changes in the cloud
  ansible.builtin.set_fact:
    aws_examined: "{{ __aws_result.examined }}"
    aws_changes: "{{ __aws_result.applied }}"
  when: inventory_hostname == __aws_first_node
