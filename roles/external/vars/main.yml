---
# The files that the role installs if the cluster has an elector URL.
__external_files:
  - {src: cloudvip-elector.service.j2, dest: /etc/systemd/system/cloudvip-elector.service}

# The running units that the role reloads or restarts if one of these files changes, for the list of a run's changes.
__external_restarts:
  - {files: "{{ __external_files }}", restart: [cloudvip-elector.service]}

# The state that drift detection compares with the node: see Declaration in plugins/plugin_utils/_roles/role.py.
__external_declared:
  files: "{{ __external_files if external_model.elector else [] }}"
  units: "{{ ['cloudvip-elector.service'] if external_model.elector else [] }}"
