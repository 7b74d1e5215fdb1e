---
- name: Compare the node with what the role declares
  cloudvip.ha.call:
    function: plan_router
  register: __router_plan

- name: Install, configure and start its services, if the node has drifted
  ansible.builtin.include_tasks: converge.yml
  when: __router_plan.drift.found

- name: Set the routes and the table of nftables
  ansible.builtin.command:
    argv: [/usr/sbin/cloudvip, router, apply]
  register: __router_applied
  changed_when: __router_applied.stdout | length > 0
  when: not ansible_check_mode
