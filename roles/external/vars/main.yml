---
# What the role puts on a node with an elector.
__external_files:
  - {src: cloudvip-elector.service.j2, dest: /etc/systemd/system/cloudvip-elector.service}

# All that a run compares with the node: see Declaration in plugins/plugin_utils/_roles/role.py.
__external_declared:
  files: "{{ __external_files if external_model.elector else [] }}"
  units: "{{ ['cloudvip-elector.service'] if external_model.elector else [] }}"
