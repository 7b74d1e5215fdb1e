---
- name: Close the ports that only the previous engine needed
  ansible.builtin.include_tasks: main.yml
  when: __firewall_plan.has_previous_engine | default(true)
