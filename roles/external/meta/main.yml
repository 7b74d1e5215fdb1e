---
galaxy_info:
  role_name: external
  author: The cloudvip authors
  description: A service that keeps the VIP groups on the leader of an external election, such as Patroni's
  license: GPL-3.0-or-later
  min_ansible_version: "2.16"
  platforms:
    - name: Debian
      versions: [bookworm]
dependencies: []
