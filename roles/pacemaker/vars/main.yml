---
# The nodes that the run has.
__pacemaker_present_nodes: "{{ pacemaker_model.nodes | reject('in', pacemaker_absent_nodes) }}"

# token in milliseconds, dc_deadtime in seconds.
__pacemaker_profiles:
  # For one availability domain or a lab, where the network loses no packets.
  fast: {token: 1000, dc_deadtime: 5}
  # Tolerates the short pauses that virtual machines have every day.
  balanced: {token: 2000, dc_deadtime: 10}
  # Tolerates maintenance between availability domains.
  tolerant: {token: 10000, dc_deadtime: 20}

# The ids of the repositories with the packages, where a platform does not enable them itself. A table, because the host of the quorum device
# may have another platform than the nodes. An entry with a major version wins, and VERSION stands for that.
__pacemaker_repositories_of:
  AlmaLinux: [highavailability]
  AlmaLinux 8: [ha]
  CentOS: [highavailability]
  CentOS 8: [ha]
  OracleLinux: [olVERSION_addons]
  Rocky: [highavailability]
  Rocky 8: [ha]
# The platform of the host that gets a package.
__pacemaker_distribution: "{{ ansible_facts['distribution'] }}"
__pacemaker_version: "{{ ansible_facts['distribution_major_version'] }}"
__pacemaker_repositories: >-
  {{ __pacemaker_repositories_of[__pacemaker_distribution ~ ' ' ~ __pacemaker_version]
     | default(__pacemaker_repositories_of[__pacemaker_distribution] | default([]))
     | map('replace', 'VERSION', __pacemaker_version) | list }}
__pacemaker_disabled: "{{ __pacemaker_repositories | difference(__pacemaker_enabled.stdout_lines | map('split') | map('first')) }}"

# The other files in this directory override these for their platforms.
# resource-agents and the administration shell are for operators; the VIPs need neither. The shells need pacemaker-cli-utils.
__pacemaker_packages: [corosync, pacemaker, pacemaker-cli-utils, resource-agents]
__pacemaker_shells: [pcs, crmsh]
# The packages with all agents ocf:heartbeat:*.
__pacemaker_agent_packages: [resource-agents]

# The files of the agents among the services, and the directory of those that come with those packages.
__pacemaker_agents: >-
  {{ pacemaker_model.services | map(attribute='agent') | select | map('regex_replace', '^ocf:(.+):(.+)$', '/usr/lib/ocf/resource.d/\1/\2') }}
__pacemaker_common_agents: /usr/lib/ocf/resource.d/heartbeat
__pacemaker_absent_agents: "{{ __pacemaker_agents | difference(__pacemaker_agents_found.stdout_lines) }}"

# Empty if nobody has asked for it. It may have been written as a number.
__pacemaker_pcs_password: "{{ pacemaker_pcs_password | default('', true) | string }}"
# Each node by name, and the address by which pcs reaches it.
__pacemaker_pcs_hosts: >-
  {{ __pacemaker_present_nodes | zip(__pacemaker_present_nodes | map('extract', pacemaker_model.addresses) | map('regex_replace', '^', 'addr=')) | flatten }}

# A corosync.conf with this text was written by this role. Never change it.
__pacemaker_mark: "managed-by: cloudvip.ha.pacemaker"
# Whether this role has built the node's cluster, and whether the node has a corosync.conf of somebody else.
__pacemaker_is_own: "{{ inventory_hostname in __pacemaker_membership.own }}"
__pacemaker_foreign: "{{ __pacemaker_state.conf != '' and not __pacemaker_is_own }}"

# The host that decides when half of the nodes are lost. Empty if there is none.
__pacemaker_quorum_device: "{{ pacemaker_model.quorum_device | default('') }}"
# Whether the node asks a quorum device, or is to begin or to end it.
__pacemaker_asks_device: "{{ __pacemaker_quorum_device | length > 0 or __pacemaker_state.services['corosync-qdevice'].enabled }}"
# Says that a node has a certificate for this cluster from the server that has this one.
__pacemaker_certified: >-
  /etc/corosync/qdevice/net/cloudvip-{{ (pacemaker_model.cluster ~ hostvars[__pacemaker_present_nodes | first].__pacemaker_authority.content | default(''))
  | hash('sha256') | truncate(16, true, '') }}

# Whether this run has not read the state of the nodes yet, or has changed it since.
__pacemaker_needs_preflight: "{{ __pacemaker_state is not defined or __pacemaker_written is defined or __pacemaker_applied is defined }}"
__pacemaker_states: "{{ dict(__pacemaker_present_nodes | zip(__pacemaker_present_nodes | map('extract', hostvars, '__pacemaker_state'))) }}"
__pacemaker_membership: >-
  {{ __pacemaker_states
     | cloudvip.ha.pacemaker_membership(model=pacemaker_model, mark=__pacemaker_mark, leaving=pacemaker_leaving_node | default('')) }}

# Whether the node is a running member with all packages and without keepalived. Only the role `node` can have found that out.
__pacemaker_is_in_charge: >-
  {{ node_found.packages is defined and (__pacemaker_packages + [pacemaker_shell]) is subset(node_found.packages)
     and 'pacemaker.service' in node_found.started and __pacemaker_state.services['pacemaker'].state == 'active'
     and __pacemaker_state.key != '' and __pacemaker_written | default({}) is not changed
     and not __pacemaker_state.services['cloudvip-vrrp'].installed }}

# Whether member.yml has nothing to do on this node. All nodes take part if one needs the key, and with a quorum device.
__pacemaker_is_settled: >-
  {{ __pacemaker_is_in_charge and not (__pacemaker_needs_key or __pacemaker_asks_device or __pacemaker_needs_conf or __pacemaker_needs_unit_files) }}
__pacemaker_needs_key: "{{ __pacemaker_present_nodes is not subset(__pacemaker_members) }}"
__pacemaker_needs_conf: "{{ __pacemaker_needs_reload or lookup('cloudvip.ha.template', 'corosync.conf.j2') != __pacemaker_state.conf }}"
# Whether more than comments change in corosync.conf.
__pacemaker_has_new_settings: >-
  {{ (lookup('cloudvip.ha.template', 'corosync.conf.j2') | regex_replace('#.*', '')).split()
     != (__pacemaker_state.conf | regex_replace('#.*', '')).split() }}
__pacemaker_needs_unit_files: "{{ not __pacemaker_unit_files | cloudvip.ha.is_written(node_found | default({})) }}"
__pacemaker_unit_files:
  - path: /etc/systemd/system/corosync.service.d/cloudvip.conf
    content: "{{ lookup('ansible.builtin.file', 'corosync.service.conf', rstrip=false) }}"

# The members are the nodes that have the cluster's key. The keeper gives it to the others.
__pacemaker_members: "{{ __pacemaker_membership.members }}"
__pacemaker_key_source: "{{ (__pacemaker_members + __pacemaker_present_nodes) | first }}"

# Each node's id: the one in the members' corosync.conf, or a free one.
__pacemaker_ids: >-
  {{ pacemaker_nodes | cloudvip.ha.corosync_ids(
       device=__pacemaker_quorum_device | length > 0, addresses=pacemaker_model.addresses, **__pacemaker_membership.corosync) }}

# Whether the running corosync uses other timers, addresses or another quorum device than its file has.
__pacemaker_needs_reload: >-
  {{ __pacemaker_state.running != ''
     and __pacemaker_state.running | regex_findall('(?:totem.token|totem.consensus|ring0_addr|quorum.device.net.host) .* = (.+)')
         | symmetric_difference(__pacemaker_state.conf | regex_findall('(?m)^ +(?:token|consensus|ring0_addr|host): (.+)')) | length > 0 }}

# Nodes whose running corosync has not read its new file. Only the handlers know them.
__pacemaker_reload_nodes: >-
  {{ __pacemaker_present_nodes | map('extract', hostvars) | selectattr('__pacemaker_corosync.rc', 'defined') | selectattr('__pacemaker_corosync.rc', 'eq', 0)
     | map(attribute='inventory_hostname') }}

# How many seconds the run has waited for nodes to join, and the name of the task while it waits.
__pacemaker_waited: 0
__pacemaker_awaited: >-
  {{ 'Wait for the cluster, ' ~ __pacemaker_waited ~ ' of at most ' ~ pacemaker_wait_timeout ~ ' s: ' ~ (__pacemaker_applied.awaited | join('; '))
     if __pacemaker_applied.awaited | default([]) | length > 0 else '' }}
