---
# The packages, files and units that the role installs. Both drift detection and the tasks read these lists.

# These policy files are written only on a node with firewalld. They admit the other nodes' heartbeat (peers), what a router forwards (forward), and
# the VIPs' ports (ports). The two policies of bans keep the sources that the owner's zones drop out of the last two.
# Two files are written only where they are needed: for the heartbeat that a policy of the owner's would stop (out), and for a router's interfaces
# in zones that can be deleted (routed).
__firewall_files:
  - {src: cloudvip-routed.xml.j2, dest: /etc/firewalld/ipsets/cloudvip-routed.xml, when: "{{ __firewall_plan.routed_entries is truthy }}"}
  - {src: cloudvip-out.xml.j2, dest: /etc/firewalld/policies/cloudvip-out.xml, when: "{{ __firewall_plan.stops_outgoing }}"}
  - {src: cloudvip-peers.xml.j2, dest: /etc/firewalld/policies/cloudvip-peers.xml, when: "{{ __firewall_has_firewalld }}"}
  - {src: cloudvip-fw-bans.xml.j2, dest: /etc/firewalld/policies/cloudvip-fw-bans.xml, when: "{{ __firewall_has_firewalld }}"}
  - {src: cloudvip-forward.xml.j2, dest: /etc/firewalld/policies/cloudvip-forward.xml, when: "{{ __firewall_has_firewalld }}"}
  - {src: cloudvip-bans.xml.j2, dest: /etc/firewalld/policies/cloudvip-bans.xml, when: "{{ __firewall_has_firewalld }}"}
  - {src: cloudvip-ports.xml.j2, dest: /etc/firewalld/policies/cloudvip-ports.xml, when: "{{ __firewall_has_firewalld }}"}

# The provider `auto` uses firewalld only if it is running already, so its package and service are left alone.
__firewall_packages: "{{ ['firewalld'] if firewall_provider == 'firewalld' else [] }}"
__firewall_units: "{{ ['firewalld.service'] if firewall_provider == 'firewalld' else [] }}"

__firewall_ufw_files:
  - {src: cloudvip-ufw.service.j2, dest: /etc/systemd/system/cloudvip-ufw.service, when: "{{ __firewall_has_ufw }}"}
__firewall_ufw_units: "{{ ['cloudvip-ufw.service'] if __firewall_has_ufw else [] }}"

# This file lists the open peers, ports and interfaces. A later run keeps them open until the cluster uses its new configuration. The file is not in
# /etc/cloudvip, because this role would then create a directory that the role vip_agent has to remove.
__firewall_opening_path: &opening_path /etc/cloudvip-firewall.json
__firewall_opening_file: {src: firewall.json.j2, dest: *opening_path, when: "{{ __firewall_plan.provider != 'none' }}"}

# The firewalls that were detected on the node.
__firewall_has_firewalld: "{{ __firewall_plan.provider == 'firewalld' }}"
__firewall_has_ufw: "{{ __firewall_plan.has_ufw }}"

__firewall_policies:
  cloudvip-peers: "{{ lookup('cloudvip.ha.template', 'cloudvip-peers.xml.j2') }}"
  cloudvip-out: "{{ lookup('cloudvip.ha.template', 'cloudvip-out.xml.j2') if __firewall_plan.stops_outgoing else '' }}"
  cloudvip-fw-bans: "{{ lookup('cloudvip.ha.template', 'cloudvip-fw-bans.xml.j2') }}"
  cloudvip-forward: "{{ lookup('cloudvip.ha.template', 'cloudvip-forward.xml.j2') }}"
  cloudvip-bans: "{{ lookup('cloudvip.ha.template', 'cloudvip-bans.xml.j2') }}"
  cloudvip-ports: "{{ lookup('cloudvip.ha.template', 'cloudvip-ports.xml.j2') }}"

# The running units that the role reloads or restarts if one of these files changes, for the list of a run's changes.
__firewall_restarts:
  - {files: "{{ __firewall_ufw_files }}", restart: "{{ __firewall_ufw_units }}"}

# The state that drift detection compares with the node: see Declaration in plugins/plugin_utils/_roles/role.py.
__firewall_declared:
  packages: "{{ __firewall_packages }}"
  files: "{{ __firewall_files + __firewall_ufw_files + [__firewall_opening_file] }}"
  units: "{{ __firewall_units + __firewall_ufw_units }}"
