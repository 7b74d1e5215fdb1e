---
# What the role puts on a node. The comparison in main.yml and the tasks both read these lists.

__firewall_files:
  - {src: cloudvip-peers.xml.j2, dest: /etc/firewalld/policies/cloudvip-peers.xml, when: "{{ __firewall_has_firewalld }}"}
  - {src: cloudvip-forward.xml.j2, dest: /etc/firewalld/policies/cloudvip-forward.xml, when: "{{ __firewall_has_firewalld }}"}

# With `auto`, firewalld runs already, and its package and service stay as they are.
__firewall_packages: "{{ ['firewalld'] if firewall_provider == 'firewalld' else [] }}"
__firewall_units: "{{ ['firewalld.service'] if firewall_provider == 'firewalld' else [] }}"

__firewall_ufw_files:
  - {src: cloudvip-ufw.service.j2, dest: /etc/systemd/system/cloudvip-ufw.service, when: "{{ __firewall_has_ufw }}"}
__firewall_ufw_units: "{{ ['cloudvip-ufw.service'] if __firewall_has_ufw else [] }}"

# The firewall that the node has.
__firewall_found: "{{ __firewall_filter.provider | default('none') if firewall_provider == 'auto' else firewall_provider }}"
__firewall_has_firewalld: "{{ __firewall_found == 'firewalld' }}"
__firewall_has_ufw: "{{ firewall_provider in ['auto', 'ufw'] and __firewall_filter.has_ufw | default(false) }}"
