---
# The packages, files and units that the role installs. Both drift detection and the tasks read these lists.

__router_syncs_connections: "{{ __router_plan.peers | length > 0 }}"

__router_conntrackd_by_platform:
  default: conntrackd
  RedHat: conntrack-tools
__router_conntrackd: "{{ __router_conntrackd_by_platform | cloudvip.ha.for_platform(ansible_facts) }}"
__router_packages: "{{ ['nftables'] + ([__router_conntrackd] if __router_syncs_connections else []) }}"

__router_unit_files:
  - {src: cloudvip-router.service.j2, dest: /etc/systemd/system/cloudvip-router.service}
  - {src: cloudvip-sync.service.j2, dest: /etc/systemd/system/cloudvip-sync.service, wanted: "{{ __router_syncs_connections }}"}
  - {src: cloudvip-conntrackd@.service.j2, dest: /etc/systemd/system/cloudvip-conntrackd@.service, wanted: "{{ __router_syncs_connections }}"}
  - {dest: "{{ __router_plan.old_files }}", wanted: false}
__router_files: "{{ __router_unit_files + __router_plan.files }}"

# cloudvip-router.service starts first, because it loads the nftables table that protects the ports of conntrackd.
__router_units: "{{ ['cloudvip-router.service'] + (__router_plan.units + ['cloudvip-sync.service'] if __router_syncs_connections else []) }}"
__router_old_units: "{{ __router_plan.old_units + (['cloudvip-sync.service'] if __router_plan.old_units and not __router_syncs_connections else []) }}"

# The running units that the role reloads or restarts if one of these files changes, for the list of a run's changes.
__router_restarts:
  - {files: "{{ __router_files }}", restart: "{{ __router_units }}"}

# The state that drift detection compares with the node: see Declaration in plugins/plugin_utils/_roles/role.py.
__router_declared:
  packages: "{{ __router_packages }}"
  files: "{{ __router_files }}"
  units: "{{ __router_units }}"
