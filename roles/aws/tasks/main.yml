---
- name: Compare the cluster with the cloud, and refuse what the cloud would not allow
  ansible.builtin.import_tasks: step.yml
  vars:
    __aws_title: Compare the cluster with the cloud, and refuse what the cloud would not allow
    __aws_function: plan_cloud_objects

- name: Refuse a VIP that two clusters have
  cloudvip.ha.call:
    function: refuse_shared_addresses
    plan: __aws_done
    objects: vips
  when: inventory_hostname == __aws_first_node
  run_once: true

- name: Create what the cloud lacks
  ansible.builtin.import_tasks: step.yml
  vars:
    __aws_title: Create what the cloud lacks
    __aws_function: create_cloud_objects

- name: Store the completed model and the nodes' policy
  ansible.builtin.set_fact:
    aws_completed_model: "{{ __aws_done.completed_model }}"
    aws_statements: "{{ __aws_done.found.statements }}"
  when: inventory_hostname == __aws_first_node
