---
- name: Check the node for drift from the role's declared state
  cloudvip.ha.role_plan:
    role: node
    model: "{{ node_model }}"
  register: __node_plan

- name: Install packages, and configure automatic updates, time synchronisation and sysctls, if the node has drifted
  ansible.builtin.include_tasks: converge.yml
  when: __node_plan.drift.found
