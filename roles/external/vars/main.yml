---
# The files that the role installs if the cluster has an elector URL.
__external_files:
  - {src: cloudvip-elector.service.j2, dest: /etc/systemd/system/cloudvip-elector.service}

# The state that drift detection compares with the node: see Declaration in plugins/plugin_utils/_roles/role.py.
__external_declared:
  files: "{{ __external_files if external_model.elector else [] }}"
  units: "{{ ['cloudvip-elector.service'] if external_model.elector else [] }}"
