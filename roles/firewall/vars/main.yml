---
# What the role puts on a node with firewalld. The comparison in firewalld.yml and the tasks both read these lists.

__firewall_files:
  - {src: cloudvip-peers.xml.j2, dest: /etc/firewalld/policies/cloudvip-peers.xml}
  - {src: cloudvip-forward.xml.j2, dest: /etc/firewalld/policies/cloudvip-forward.xml}

# With `auto`, firewalld runs already, and its package and service stay as they are.
__firewall_packages: "{{ ['firewalld'] if firewall_provider == 'firewalld' else [] }}"
__firewall_units: "{{ ['firewalld.service'] if firewall_provider == 'firewalld' else [] }}"
