---
- name: Packet_filter | Add rules to the firewall that the node uses
  cloudvip.ha.packet_filter:
    provider: "{{ firewall_provider }}"
    peers: "{{ __firewall_plan.peers }}"
    services: "{{ __firewall_plan.services }}"
    forward: "{{ firewall_model.router }}"
    interfaces: "{{ [] if __firewall_plan.forwards_all else __firewall_plan.interfaces }}"
  register: __firewall_filter

- name: Packet_filter | Say which ports the role could not open
  ansible.builtin.debug:
    msg: >-
      This node has no firewall that the playbook knows how to open: neither firewalld nor ufw, nor iptables or nftables with rules that a
      service loads. So nothing was changed. If other software filters packets here, it has to let in from {{ __firewall_plan.peers | join(', ') }}:
      {% for service in __firewall_plan.services %}{{ service.values() | join(' ') }}{{ '.' if loop.last else ', ' }}{% endfor %}
  when:
    - __firewall_filter.provider == 'none'
    - __firewall_plan.services | length > 0
