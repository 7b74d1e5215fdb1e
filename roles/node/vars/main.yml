---
# The packages, files and units that the role installs. Both drift detection and the tasks read these lists.

__node_base_packages_by_platform:
  default: [ca-certificates, iproute2, openssl, procps]
  RedHat: [ca-certificates, iproute, openssl, procps-ng]
__node_uses_chrony: "{{ node_time_sync | bool and __node_plan.uses_chrony }}"
# The agent needs only the library. Debian has it in a package without nftables.service, which would flush the node's rules.
__node_nftables_by_platform:
  default: [libnftables1]
  RedHat: [nftables]
__node_nftables: "{{ __node_nftables_by_platform | cloudvip.ha.for_platform(ansible_facts) if __node_plan.needs_nftables else [] }}"
__node_packages: "{{ node_packages + node_model.packages | default([]) + __node_nftables + (['chrony'] if __node_uses_chrony else []) }}"
# Maximum age of apt's package lists, in seconds. This role updates older lists, because the other roles install packages too.
__node_package_lists_age: &lists_age 86400

__node_ocid_file: &ocid_file /etc/oci-utils.conf.d/zz-cloudvip.conf
__node_files:
  - {src: oci-utils.conf.j2, dest: *ocid_file, wanted: "{{ __node_plan.disables_ocid_vnic }}", when: "{{ __node_plan.configures_ocid }}"}
  # Only Debian's chrony reads this directory. Enterprise Linux images come with chrony already configured.
  - src: chrony.sources.j2
    dest: /etc/chrony/sources.d/cloudvip.sources
    when: "{{ __node_uses_chrony and __node_plan.time_server is truthy and ansible_facts['pkg_mgr'] == 'apt' }}"
  # These files keep needrestart and automatic updates away from the engines, which they would restart on all nodes at once.
  - {src: dnf-plugin.py.j2, dest: "{{ __node_plan.dnf_plugins }}", when: "{{ __node_plan.holds_packages }}"}
  - {src: needrestart.conf.j2, dest: /etc/needrestart/conf.d/cloudvip.conf, when: "{{ ansible_facts['pkg_mgr'] == 'apt' }}"}
  - {src: apt.conf.j2, dest: /etc/apt/apt.conf.d/52cloudvip-updates, when: "{{ ansible_facts['pkg_mgr'] == 'apt' and __node_plan.holds_packages }}"}

# The last file in sysctl.d wins. Hardened nodes often have a file that disables forwarding, so this name sorts after it.
__node_kernel_path: &kernel_path /etc/sysctl.d/zz-cloudvip.conf
__node_kernel_file: {src: zz-cloudvip.conf.j2, dest: *kernel_path}
# The conntrack sysctls exist only after the nf_conntrack module is loaded.
__node_modules_file: {src: modules.conf.j2, dest: /etc/modules-load.d/cloudvip.conf, wanted: "{{ node_model.router }}"}
# The settings in the rendered sysctl file, each as `NAME = VALUE`, which is also how sysctl prints them.
__node_kernel_settings: "{{ lookup('cloudvip.ha.template', __node_kernel_file.src).splitlines() | select('match', 'net[.]') | list }}"
__node_kernel_names: "{{ __node_kernel_settings | map('split', ' = ') | map('first') | list }}"
# With `node_keep_settings`: the settings in the node's sysctl file that the model no longer needs. They stay until `prune` runs.
__node_kept_settings: "{{ __node_saved_settings.stdout_lines | default([]) | select('match', 'net[.]') | reject('in', __node_kernel_settings) | list }}"

__node_time_service_by_platform:
  default: chrony.service
  RedHat: chronyd.service
__node_units: "{{ [__node_time_service_by_platform | cloudvip.ha.for_platform(ansible_facts)] if __node_uses_chrony else [] }}"

# The nodes that are not listed as absent. The first of them runs the cluster-wide checks.
__node_present_nodes: "{{ node_nodes | reject('in', node_absent_nodes) | list }}"
__node_first_node: "{{ __node_present_nodes | first }}"

# The running units that the role reloads or restarts if one of these files changes, for the list of a run's changes.
__node_restarts:
  - {files: [dest: *ocid_file], restart: [ocid.service]}

# The state that drift detection compares with the node: see Declaration in plugins/plugin_utils/_roles/role.py.
__node_declared:
  packages: "{{ __node_packages }}"
  package_lists_age: *lists_age
  files: "{{ __node_files + [__node_kernel_file, __node_modules_file] }}"
  units: "{{ __node_units }}"
  settings: "{{ __node_kernel_settings }}"
