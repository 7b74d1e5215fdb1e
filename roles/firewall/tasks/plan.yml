---
- name: Plan | Work out the rules, and compare the node with what the role declares
  cloudvip.ha.role_plan:
    role: firewall
  register: __firewall_plan
