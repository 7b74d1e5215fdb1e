---
galaxy_info:
  role_name: router
  author: The cloudvip authors
  description: Routes to customers, SNAT, isolation, and connections that survive a failover
  license: GPL-3.0-or-later
  min_ansible_version: "2.16"
  platforms:
    - name: Debian
      versions: [bookworm]
dependencies: []
