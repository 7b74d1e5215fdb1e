---
- name: Work out what the nodes send to each other
  cloudvip.ha.firewall_plan:
    model: "{{ firewall_model }}"
    pcs: "{{ firewall_pcs | bool }}"
  register: __firewall_plan

- name: Add rules to iptables, nftables or ufw, or find out which firewall the node uses
  ansible.builtin.include_tasks: packet_filter.yml
  when: firewall_provider not in ['firewalld', 'none']

- name: Add policies to firewalld
  ansible.builtin.include_tasks: firewalld.yml
  when: firewall_provider == 'firewalld' or (firewall_provider != 'none' and __firewall_filter.provider == 'firewalld')
