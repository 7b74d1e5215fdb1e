---
- name: Plan | Work out what the nodes send to each other, and what they forward
  cloudvip.ha.firewall_plan:
    model: "{{ firewall_model }}"
    pcs: "{{ firewall_pcs | bool }}"
    firewalld: "{{ firewall_provider in ['auto', 'firewalld'] }}"
  register: __firewall_plan
