---
- name: Compare the node with what the role declares
  cloudvip.ha.call:
    function: plan_node
  register: __node_plan

- name: Install packages, and configure updates, the time and forwarding, if the node has drifted
  ansible.builtin.include_tasks: converge.yml
  when: __node_plan.drift.found
