---
- name: Work on the controller, once for the cluster
  when: inventory_hostname == __aws_first_node
  delegate_to: localhost
  vars:
    # Not the keyword `become`: a variable of the inventory would override it.
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  module_defaults:
    group/cloudvip.ha.aws: "{{ __aws_connection }}"
  block:
    - name: Compare the cluster with the cloud, and refuse what the cloud would not allow
      cloudvip.ha.aws_plan:
        step: main
        model: "{{ aws_model }}"
        route_tables: "{{ aws_route_tables }}"
        security: "{{ aws_security | bool }}"
        iam: "{{ aws_iam | bool }}"
        disposable_instance_store: "{{ aws_disposable_instance_store | bool }}"
        node_endpoint: "{{ aws_node_endpoint }}"
      register: __aws_planned

    - name: Refuse a VIP that two clusters have
      cloudvip.ha.shared_addresses:
        plan: __aws_planned
        objects: vips
      run_once: true

    - name: Create what the cloud lacks
      ansible.builtin.include_tasks: converge.yml
      vars:
        __aws_kinds: "{{ __aws_planned.changes }}"
        __aws_purge: false
      when: __aws_planned.changes | length > 0

    - name: Store the completed model and the nodes' policy
      ansible.builtin.set_fact:
        aws_completed_model: "{{ __aws_newest.completed_model }}"
        aws_statements: "{{ __aws_newest.requests.policy.statements }}"
