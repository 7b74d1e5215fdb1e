---
# What the role puts on a node with an elector.
__external_files:
  - {src: cloudvip-elector.service.j2, dest: /etc/systemd/system/cloudvip-elector.service}
