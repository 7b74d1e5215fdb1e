---
- name: Plan | Plan the firewall rules, and check the node for drift
  cloudvip.ha.role_plan:
    role: firewall
    model: "{{ firewall_model }}"
  register: __firewall_plan
