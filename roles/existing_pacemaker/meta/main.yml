---
galaxy_info:
  role_name: existing_pacemaker
  author: The cloudvip authors
  description: VIP groups as resources of a Pacemaker cluster that you have built
  license: GPL-3.0-or-later
  min_ansible_version: "2.16"
  platforms:
    - name: Debian
      versions: [bookworm]
dependencies: []
