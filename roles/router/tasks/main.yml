---
- name: Check the node for drift from the role's declared state
  cloudvip.ha.role_plan:
    role: router
    model: "{{ router_model }}"
  register: __router_plan

- name: Install, configure and start the router services, if the node has drifted
  ansible.builtin.include_tasks: converge.yml
  when: __router_plan.drift.found

- name: Apply the customer routes and the nftables table
  ansible.builtin.import_tasks: apply.yml
