---
minor_changes:
  - With Ansible's default output, ``site.yml`` prints fewer tasks that only skip clusters, and ``--check`` omits the steps that do nothing in check mode.
