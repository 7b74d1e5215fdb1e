---
namespace: cloudvip
name: ha
version: 0.10.0
readme: README.md
authors:
  - The cloudvip authors
description: Virtual IPs that survive the loss of a node, in clouds where moving an address is an API call
license:
  - GPL-3.0-or-later
tags:
  - cloud
  - infrastructure
  - networking
  - pacemaker
  - keepalived
# Fill it in before the first publication.
repository: ""
dependencies: {}
# What a checkout has beyond the collection. A pattern is for the path from the top, and * stands for any part of it, / included.
build_ignore:
  - .*
  - "*/.*"
  - "*.egg-info"
  - "*.tar.gz"
  - "*.tfstate*"
  - "*.tfvars"
  - Makefile
  - agent/ruff.toml
  - ansible.cfg
  - bench
  - campaign-*
  - "*cloudvip-report.txt"
  - collections
  - drill.html
  - execution-environment.yml
  - extensions
  - inventory/[!p]*   # all but prod, the example
  - lab
  - molecule
  - pyproject.toml
  - site.yml
  - tests
  - tools
  - tox.ini
