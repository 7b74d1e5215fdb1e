---
galaxy_info:
  role_name: aws
  author: The cloudvip authors
  description: The objects in AWS that a cluster needs - addresses, routes, Elastic IPs, a security group, a policy
  license: GPL-3.0-or-later
  min_ansible_version: "2.16"
  platforms:
    - name: GenericLinux
      versions:
        - all
  galaxy_tags:
    - aws
    - cloud
    - networking
dependencies: []
