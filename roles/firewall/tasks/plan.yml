---
- name: Plan | Plan the firewall rules, and check the node for drift
  cloudvip.ha.call:
    function: plan_firewall
  register: __firewall_plan
