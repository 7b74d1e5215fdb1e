---
galaxy_info:
  author: The cloudvip authors
  description: The agent that moves VIPs between the nodes
  license: GPL-3.0-or-later
  min_ansible_version: "2.16"
  platforms:
    - name: Debian
      versions: [bookworm]
dependencies: []
