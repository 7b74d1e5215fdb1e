---
galaxy_info:
  role_name: firewall
  author: The cloudvip authors
  description: Opens the cluster's ports in the host firewall, to the other nodes only
  license: GPL-3.0-or-later
  min_ansible_version: "2.16"
  platforms:
    - name: Debian
      versions: [bookworm]
dependencies: []
