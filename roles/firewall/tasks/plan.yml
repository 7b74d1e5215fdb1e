---
- name: Plan | Work out the rules, and compare the node with what the role declares
  cloudvip.ha.call:
    function: plan_firewall
  register: __firewall_plan
