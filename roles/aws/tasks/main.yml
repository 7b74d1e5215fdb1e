---
- name: Plan the cloud changes, and refuse changes that the cloud would reject
  ansible.builtin.import_tasks: call_cloud.yml
  vars:
    __aws_title: Plan the cloud changes, and refuse changes that the cloud would reject
    __aws_function: plan_cloud_objects

- name: Refuse a VIP address that two clusters of this run both use
  cloudvip.ha.call:
    function: refuse_shared_addresses
    plan: __aws_result
    objects: vips
  when: inventory_hostname == __aws_first_node
  run_once: true

- name: Create the missing cloud objects
  ansible.builtin.import_tasks: call_cloud.yml
  vars:
    __aws_title: Create the missing cloud objects
    __aws_function: create_cloud_objects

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
