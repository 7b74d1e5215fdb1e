---
# The state of each of these units, in their order.
__firewall_units: [corosync.service, keepalived.service, firewalld.service]
__firewall_states: "{{ __firewall_asked.stdout_lines if __firewall_asked is not skipped else __firewall_units | map('extract', node_found.states) }}"

# The cluster's engine, and the previous one while it still runs: until it stops, its nodes must hear each other.
__firewall_engines: >-
  {{ ([firewall_model.engine]
      + (['pacemaker', 'keepalived'] | zip(__firewall_states) | selectattr(1, 'eq', 'active') | map(attribute=0) | list))
     | unique }}

# What the nodes send to each other. Corosync uses one port per link.
__firewall_needs:
  pacemaker: {protocol: udp, ports: 5405-5412}
  keepalived: {protocol: vrrp}
  pcs: {protocol: tcp, ports: 2224}
__firewall_services: >-
  {{ __firewall_needs | dict2items
     | selectattr('key', 'in', __firewall_engines + (['pcs'] if firewall_pcs | bool and 'pacemaker' in __firewall_engines else []))
     | map(attribute='value') }}
__firewall_peers: "{{ firewall_model.nodes | reject('eq', inventory_hostname) | map('extract', firewall_model.addresses) }}"

__firewall_policy_files:
  - path: /etc/firewalld/policies/cloudvip-peers.xml
    content: "{{ lookup('cloudvip.ha.template', 'cloudvip-peers.xml.j2') }}"
  - path: /etc/firewalld/policies/cloudvip-forward.xml
    content: "{{ lookup('cloudvip.ha.template', 'cloudvip-forward.xml.j2') }}"

# The firewall that the inventory names, or that the node uses.
__firewall_provider: "{{ __firewall_filter.provider | default(firewall_provider) }}"
# Whether firewalld is installed, enabled and running. Only the role `node` can have found that out.
__firewall_has_firewalld: >-
  {{ node_found.packages is defined and 'firewalld' in node_found.packages and 'firewalld.service' in node_found.started
     and __firewall_states | last == 'active' }}
# SSH_CONNECTION holds the client's address and port, then the server's address and port.
__firewall_ssh_port: "{{ __firewall_ssh.stdout.split() | last | default(22, true) }}"
