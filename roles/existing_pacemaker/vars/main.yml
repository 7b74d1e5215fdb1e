---
# The role puts nothing on a node: see Declaration in plugins/plugin_utils/_roles/role.py.
__existing_pacemaker_declared:
  files: []
