---
galaxy_info:
  role_name: firewall
  author: The cloudvip authors
  description: Opens the host firewall for the other nodes and for the VIPs' clients
  license: GPL-3.0-or-later
  min_ansible_version: "2.16"
  platforms:
    - name: Debian
      versions: [bookworm]
dependencies: []
