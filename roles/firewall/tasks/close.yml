---
- name: Remove the firewall rules that only the previous configuration needed
  ansible.builtin.include_tasks: main.yml
  vars:
    __firewall_is_closing: true
  when: __firewall_plan.closes_later | default(true)
