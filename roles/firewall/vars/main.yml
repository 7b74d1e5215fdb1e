---
# What the role puts on a node. The comparison in main.yml and the tasks both read these lists.

# Only a node with firewalld gets these.
__firewall_files:
  - {src: cloudvip-peers.xml.j2, dest: /etc/firewalld/policies/cloudvip-peers.xml, when: "{{ __firewall_has_firewalld }}"}
  - {src: cloudvip-forward.xml.j2, dest: /etc/firewalld/policies/cloudvip-forward.xml, when: "{{ __firewall_has_firewalld }}"}

# With `auto`, firewalld runs already, and its package and service stay as they are.
__firewall_packages: "{{ ['firewalld'] if firewall_provider == 'firewalld' else [] }}"
__firewall_units: "{{ ['firewalld.service'] if firewall_provider == 'firewalld' else [] }}"

__firewall_ufw_files:
  - {src: cloudvip-ufw.service.j2, dest: /etc/systemd/system/cloudvip-ufw.service, when: "{{ __firewall_has_ufw }}"}
__firewall_ufw_units: "{{ ['cloudvip-ufw.service'] if __firewall_has_ufw else [] }}"

# What the firewall lets through. A later run reads it to keep that open until the cluster has switched.
# It is not in /etc/cloudvip: this role would then create that directory, which the role vip_agent has to remove.
__firewall_opening_path: &opening_path /etc/cloudvip-firewall.json
__firewall_opening_file: {src: firewall.json.j2, dest: *opening_path, when: "{{ __firewall_plan.provider != 'none' }}"}

# The firewall that the node has.
__firewall_has_firewalld: "{{ __firewall_plan.provider == 'firewalld' }}"
__firewall_has_ufw: "{{ __firewall_plan.has_ufw }}"

__firewall_policies:
  cloudvip-peers: "{{ lookup('cloudvip.ha.template', 'cloudvip-peers.xml.j2') }}"
  cloudvip-forward: "{{ lookup('cloudvip.ha.template', 'cloudvip-forward.xml.j2') }}"

# All that a run compares with the node: see Declaration in plugins/plugin_utils/_roles/role.py.
__firewall_declared:
  packages: "{{ __firewall_packages }}"
  files: "{{ __firewall_files + __firewall_ufw_files + [__firewall_opening_file] }}"
  units: "{{ __firewall_units + __firewall_ufw_units }}"
