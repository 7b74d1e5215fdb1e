---
- name: Routes | Create the routes that lead to the nodes
  ansible.builtin.import_tasks: call_cloud.yml
  vars:
    __aws_title: Create the routes that lead to the nodes
    __aws_function: create_cloud_routes
