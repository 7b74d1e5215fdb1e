---
# The packages, files and units that the role installs. Both drift detection and the tasks read these lists.
# Besides these, a node gets /etc/corosync/authkey (key.yml, new_key.yml), a first CIB (first_cib.yml), and for a quorum device the package
# corosync-qdevice and a certificate (quorum_server.yml).

# resource-agents and the cluster shell are for operators; the VIPs need neither. Both shells need pacemaker-cli-utils.
__pacemaker_packages_by_platform:
  default: [corosync, pacemaker, pacemaker-cli-utils, resource-agents]
  # Since Ubuntu 24.04, no single package has all resource agents.
  Ubuntu: [corosync, pacemaker, pacemaker-cli-utils, resource-agents-base]
  RedHat: [corosync, pacemaker, resource-agents]
__pacemaker_packages: >-
  {{ __pacemaker_packages_by_platform | cloudvip.ha.for_platform(ansible_facts) + [pacemaker_shell]
  + (['dnf-plugins-core'] if __pacemaker_repositories else []) }}

__pacemaker_corosync_conf: {src: corosync.conf.j2, dest: /etc/corosync/corosync.conf}

# Each entry has `src` (a template in templates/pacemaker), `dest` and optionally `mode`.
__pacemaker_files:
  # If the node has no IP address yet at boot, corosync fails, and Pacemaker with it. This drop-in makes systemd retry.
  - {src: corosync.service.conf.j2, dest: /etc/systemd/system/corosync.service.d/cloudvip.conf}
  - {src: pacemaker.service.conf.j2, dest: /etc/systemd/system/pacemaker.service.d/cloudvip.conf}
  - src: corosync-qdevice.service.conf.j2
    dest: /etc/systemd/system/corosync-qdevice.service.d/cloudvip.conf
    wanted: "{{ __pacemaker_quorum_device is truthy }}"

# systemd starts corosync first, because Pacemaker's unit requires it.
__pacemaker_units: [pacemaker.service, corosync.service]

# Other differences between platforms.

# The packages with all ocf:heartbeat:* agents. They are installed only if a service needs such an agent.
__pacemaker_agent_packages_by_platform:
  default: [resource-agents]
  Ubuntu: [resource-agents-base, resource-agents-extra]
__pacemaker_agent_packages: "{{ __pacemaker_agent_packages_by_platform | cloudvip.ha.for_platform(ansible_facts) }}"

# The packages with the fence agents. They are installed if a node lacks the agent for another node's fence device.
__pacemaker_fence_packages_by_platform:
  default: [fence-agents, ipmitool]
  # Each fence agent has its own package, which dnf finds by the path of the agent.
  RedHat: "{{ __pacemaker_devices.missing | default([]) }}"

__pacemaker_shells_by_platform:
  default: [pcs, crmsh]
  RedHat: [pcs]
__pacemaker_shells: "{{ __pacemaker_shells_by_platform | cloudvip.ha.for_platform(ansible_facts) }}"

# The repositories with Pacemaker's packages, on platforms that do not enable them by default.
__pacemaker_repositories_by_platform:
  default: []
  AlmaLinux: [highavailability]
  AlmaLinux 8: [ha]
  CentOS: [highavailability]
  CentOS 8: [ha]
  OracleLinux: ["ol{{ __pacemaker_platform['distribution_major_version'] }}_addons"]
  Rocky: [highavailability]
  Rocky 8: [ha]
__pacemaker_usual_repositories: "{{ __pacemaker_repositories_by_platform | cloudvip.ha.for_platform(__pacemaker_platform) }}"
# The repositories that are still disabled on this node, under the IDs that the node uses.
__pacemaker_repositories: "{{ __pacemaker_plan.repositories | default(__pacemaker_usual_repositories) }}"
# The facts of the host on which a package is installed. The quorum server may run another distribution than the nodes.
__pacemaker_platform: "{{ ansible_facts }}"

# The cluster's settings.

# The timers of each profile. token is in milliseconds, dc_deadtime in seconds.
__pacemaker_profiles:
  # For one availability domain or a lab, where the network loses no packets.
  fast: {token: 1000, dc_deadtime: 5}
  # Tolerates the short pauses that virtual machines have every day.
  balanced: {token: 2000, dc_deadtime: 10}
  # Tolerates maintenance between availability domains.
  tolerant: {token: 10000, dc_deadtime: 20}

__pacemaker_properties:
  cluster-name: "{{ pacemaker_model.cluster }}"
  stonith-enabled: "{{ pacemaker_fencing != 'none' }}"
  symmetric-cluster: true
  dc-deadtime: "{{ pacemaker_dc_deadtime }}s"
  # Without a delay, the DC (Pacemaker's coordinator) often schedules before the CIB has its last changes, and then sleeps for a second.
  transition-delay: 50ms

# This marker identifies a corosync.conf that this role has written. Never change it, or existing clusters count as foreign.
__pacemaker_mark: "managed-by: cloudvip.ha.pacemaker"

# Short names for inputs and results.

__pacemaker_present_nodes: "{{ pacemaker_model.nodes | reject('in', pacemaker_absent_nodes) | list }}"
# The nodes whose Pacemaker runs, or was stopped by a run and has left its resources running. One that an operator has stopped has none.
__pacemaker_watched_nodes: >-
  {{ (__pacemaker_present_nodes | map('extract', hostvars) | selectattr('__pacemaker_state.services.pacemaker.state', 'in', ['active', 'activating'])
      | map(attribute='inventory_hostname') | list
      + __pacemaker_present_nodes | map('extract', hostvars) | selectattr('__pacemaker_state.was_stopped')
      | map(attribute='inventory_hostname') | list) | unique }}
# The node that makes the cluster-wide changes. Nodes that are out of service are skipped, because their Pacemaker may be stopped.
__pacemaker_first_node: "{{ __pacemaker_plan.serving | default(__pacemaker_present_nodes) | first }}"
__pacemaker_ids: "{{ __pacemaker_plan.ids }}"
__pacemaker_consensus: "{{ __pacemaker_plan.consensus }}"
__pacemaker_totem: "{{ __pacemaker_plan.totem }}"
# The inventory name of the quorum server, or empty if the cluster has no quorum device.
__pacemaker_quorum_device: "{{ pacemaker_model.quorum_device | default('') }}"
# This marker file exists once the node has a certificate for this cluster from the current quorum server.
__pacemaker_certificate_marker: >-
  /etc/corosync/qdevice/net/cloudvip-{{ (pacemaker_model.cluster ~ hostvars[__pacemaker_first_node].__pacemaker_qnetd_ca.content | default(''))
  | hash('sha256') | truncate(16, true, '') }}
# The password as a string, even if the inventory has a number or null.
__pacemaker_pcs_password: "{{ pacemaker_pcs_password | default('', true) | string }}"
# The entry of the node's record for the files that pcs writes.
__pacemaker_pcs_tokens:
  /var/lib/pcsd: the tokens with which the nodes command each other

# The state that drift detection compares with the node: see Declaration in plugins/plugin_utils/_roles/role.py.
__pacemaker_declared:
  packages: "{{ __pacemaker_packages }}"
  files: "{{ [__pacemaker_corosync_conf] + __pacemaker_files }}"
  units: "{{ __pacemaker_units + (['corosync-qdevice.service'] if __pacemaker_quorum_device else []) }}"
  is_out_of_service: "{{ __pacemaker_plan.is_out_of_service }}"
  reasons: "{{ __pacemaker_plan.reasons }}"
