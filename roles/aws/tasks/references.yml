---
- name: References | Create the routes that have waited, if the nodes needed no change
  ansible.builtin.include_tasks: routes.yml
  when: "'routes' in __aws_result.pending | default([])"

# The entry point `main` has already created the new Elastic IPs, because the nodes move them with the VIPs.
- name: References | Associate the Elastic IPs with the VIPs
  cloudvip.ha.aws_objects:
    step: create_references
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
