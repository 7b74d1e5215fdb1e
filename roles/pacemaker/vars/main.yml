---
# What the role puts on a node. The comparison in main.yml and the tasks both read these lists.
# Besides these, a node gets /etc/corosync/authkey (key.yml), a first CIB (start.yml), and for a quorum device the package
# corosync-qdevice and a certificate (quorum_server.yml).

# resource-agents and the shell are for operators; the VIPs need neither. The shells need pacemaker-cli-utils.
__pacemaker_packages_of:
  default: [corosync, pacemaker, pacemaker-cli-utils, resource-agents]
  # Since 24.04 there is no package that has all agents.
  Ubuntu: [corosync, pacemaker, pacemaker-cli-utils, resource-agents-base]
  RedHat: [corosync, pacemaker, resource-agents]
__pacemaker_packages: >-
  {{ __pacemaker_packages_of | cloudvip.ha.for_platform(ansible_facts) + [pacemaker_shell] + (['dnf-plugins-core'] if __pacemaker_repositories else []) }}

__pacemaker_corosync_conf: {src: corosync.conf.j2, dest: /etc/corosync/corosync.conf}

# Each has `src`, a template in templates/pacemaker, `dest`, and perhaps `mode`.
__pacemaker_files:
  # If the node has no address yet, the distributions' unit fails for good, and so does Pacemaker. With this file, systemd tries again.
  - {src: corosync.service.conf.j2, dest: /etc/systemd/system/corosync.service.d/cloudvip.conf}
  - {src: pacemaker.service.conf.j2, dest: /etc/systemd/system/pacemaker.service.d/cloudvip.conf}

# systemd starts corosync first, because Pacemaker's unit requires it.
__pacemaker_units: [pacemaker.service, corosync.service]

# What else differs between platforms.

# The packages with all agents ocf:heartbeat:*. A node gets them if a service needs one.
__pacemaker_agent_packages_of:
  default: [resource-agents]
  Ubuntu: [resource-agents-base, resource-agents-extra]
__pacemaker_agent_packages: "{{ __pacemaker_agent_packages_of | cloudvip.ha.for_platform(ansible_facts) }}"

# The packages with the fence agents. A node gets them if it lacks the agent of another node's device.
__pacemaker_fence_packages_of:
  default: [fence-agents, ipmitool]
  # Each agent has a package of its own, which dnf finds by the program.
  RedHat: "{{ __pacemaker_devices.missing | default([]) }}"

__pacemaker_shells_of:
  default: [pcs, crmsh]
  RedHat: [pcs]
__pacemaker_shells: "{{ __pacemaker_shells_of | cloudvip.ha.for_platform(ansible_facts) }}"

# The repositories with the packages, where a platform does not enable them itself.
__pacemaker_repositories_of:
  default: []
  AlmaLinux: [highavailability]
  AlmaLinux 8: [ha]
  CentOS: [highavailability]
  CentOS 8: [ha]
  OracleLinux: ["ol{{ __pacemaker_platform['distribution_major_version'] }}_addons"]
  Rocky: [highavailability]
  Rocky 8: [ha]
__pacemaker_usual_repositories: "{{ __pacemaker_repositories_of | cloudvip.ha.for_platform(__pacemaker_platform) }}"
# Those that the node has yet to enable, by the names that they have there.
__pacemaker_repositories: "{{ __pacemaker_plan.repositories | default(__pacemaker_usual_repositories) }}"
# The facts of the host that gets a package. That of the quorum device may have another platform than the nodes.
__pacemaker_platform: "{{ ansible_facts }}"

# The cluster's settings.

# token in milliseconds, dc_deadtime in seconds.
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
  no-quorum-policy: stop
  symmetric-cluster: true
  dc-deadtime: "{{ pacemaker_dc_deadtime }}s"
  # Without a delay, the coordinator often decides before the CIB has its last changes, and then sleeps for a second.
  transition-delay: 50ms

# A corosync.conf with this text was written by this role. Never change it.
__pacemaker_mark: "managed-by: cloudvip.ha.pacemaker"

# Short names for inputs and results.

__pacemaker_present_nodes: "{{ pacemaker_model.nodes | reject('in', pacemaker_absent_nodes) | list }}"
# The node that makes the changes that concern the whole cluster. A node that is out of service may have Pacemaker stopped.
__pacemaker_first_node: "{{ __pacemaker_plan.serving | default(__pacemaker_present_nodes) | first }}"
__pacemaker_ids: "{{ __pacemaker_plan.ids }}"
# Empty if the cluster has none.
__pacemaker_quorum_device: "{{ pacemaker_model.quorum_device | default('') }}"
# A node has this file if it has a certificate for this cluster from the present server of the quorum device.
__pacemaker_certified: >-
  /etc/corosync/qdevice/net/cloudvip-{{ (pacemaker_model.cluster ~ hostvars[__pacemaker_first_node].__pacemaker_authority.content | default(''))
  | hash('sha256') | truncate(16, true, '') }}
# Always a text, also if the inventory has a number or nothing.
__pacemaker_pcs_password: "{{ pacemaker_pcs_password | default('', true) | string }}"

# All that a run compares with the node: see Declaration in plugins/plugin_utils/_roles/role.py.
__pacemaker_declared:
  packages: "{{ __pacemaker_packages }}"
  files: "{{ [__pacemaker_corosync_conf] + __pacemaker_files }}"
  units: "{{ __pacemaker_units + (['corosync-qdevice.service'] if __pacemaker_quorum_device else []) }}"
  leaves_units: "{{ __pacemaker_plan.is_out_of_service }}"
  reasons: "{{ __pacemaker_plan.reasons }}"
