---
- name: Plan the cloud changes, and refuse changes that the cloud would reject
  cloudvip.ha.aws_objects:
    step: plan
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

- name: Refuse a VIP address that two clusters of this run both use
  cloudvip.ha.preflight:
    step: shared_addresses
    plan: __aws_result
    objects: vips
  when: inventory_hostname == __aws_first_node
  run_once: true

- name: Create the missing cloud objects
  cloudvip.ha.aws_objects:
    step: create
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

- name: Store the model with the cloud's IDs, and the nodes' IAM policy
  ansible.builtin.set_fact:
    aws_completed_model: "{{ __aws_result.completed_model }}"
    aws_statements: "{{ __aws_result.found.statements }}"
  when: inventory_hostname == __aws_first_node

- name: Create the routes, unless they have to wait until the nodes forward
  ansible.builtin.include_tasks: routes.yml
  when:
    - inventory_hostname == __aws_first_node
    - "'routes' in __aws_result.pending"
    - __aws_result.has_routers or not aws_routes_later | bool
