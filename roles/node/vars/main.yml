---
# The nodes that the run has.
__node_present_nodes: "{{ node_nodes | reject('in', node_absent_nodes) }}"

# Whether the run leaves out nodes of the cluster.
__node_has_absent: "{{ node_nodes | select('in', node_absent_nodes) | length > 0 }}"

# The node that checks for the whole cluster: the first one that has not failed.
__node_first: "{{ __node_present_nodes | select('in', ansible_play_hosts) | first | default('') }}"

# Which of the present nodes did not answer, and what to do.
__node_silent: "{{ __node_present_nodes | cloudvip.ha.silent_nodes(hostvars) }}"

# What the present nodes remember of the absent ones.
__node_recalled: >-
  {{ node_nodes | cloudvip.ha.absent_nodes(
       absent=node_absent_nodes, hostvars=hostvars, pods=node_pods, engine=node_engine | trim | lower) }}

# The address of each node that the present ones remember from their cluster with keepalived, and that the inventory lacks there.
__node_former: "{{ __node_present_nodes | cloudvip.ha.former_nodes(hostvars, known=node_absent_nodes + [node_leaving_node]) }}"

# The other files in this directory override these for their platforms.
__node_base_packages: [ca-certificates, iproute2, openssl, procps]
__node_time_service: chrony.service
__node_wanted_packages: "{{ node_packages + (['chrony'] if node_time_sync | bool else []) }}"
__node_lists_are_old: "{{ 'Failed to update apt cache' in __node_packages.msg | default('') }}"

# The other roles install from apt's lists too, so a run fetches them if they are older than so many seconds.
__node_lists_valid: 86400

# What `main` has to change.
__node_needs_packages: >-
  {{ __node_wanted_packages is not subset(node_found.packages)
     or (ansible_facts['pkg_mgr'] == 'apt' and (node_found.lists_age is none or node_found.lists_age > __node_lists_valid)) }}
__node_needs_configuring: >-
  {{ (ansible_facts['pkg_mgr'] == 'apt' and not __node_update_files | cloudvip.ha.is_written(node_found))
     or (node_time_sync | bool and __node_time_service not in node_found.started) }}
__node_needs_forwarding: "{{ not __node_forwarding_files | cloudvip.ha.is_written(node_found) or not node_found.in_force }}"

__node_update_files:
  - path: /etc/needrestart/conf.d/cloudvip.conf
    content: "{{ lookup('ansible.builtin.file', 'needrestart.conf', rstrip=false) }}"
  - path: /etc/apt/apt.conf.d/52cloudvip-updates
    content: "{{ lookup('ansible.builtin.file', 'apt.conf', rstrip=false) }}"

# What this role and others look for in `node_found`. A unit or a file that is missing here only costs time.
__node_units:
  - "{{ __node_time_service }}"
  - cloudvip-history.path
  - cloudvip-interfaces.timer
  - cloudvip-token.timer
  - corosync.service
  - firewalld.service
  - keepalived.service
  - pacemaker.service
__node_files:
  - "{{ __node_forwarding }}"
  - /etc/NetworkManager/conf.d/90-cloudvip.conf
  - /etc/apt/apt.conf.d/52cloudvip-updates
  - /etc/firewalld/policies/cloudvip-forward.xml
  - /etc/firewalld/policies/cloudvip-peers.xml
  - /etc/needrestart/conf.d/cloudvip.conf
  - /etc/systemd/network/*.d/90-cloudvip.conf
  - /etc/systemd/network/05-cloudvip.network
  - /etc/systemd/system/corosync.service.d/cloudvip.conf

# The last file wins. Hardened nodes often have one that forbids forwarding, so this name sorts after it.
__node_forwarding: /etc/sysctl.d/zz-cloudvip.conf
__node_forwarding_settings: "{{ lookup('cloudvip.ha.template', 'zz-cloudvip.conf.j2') }}"
__node_forwarding_files:
  - path: "{{ __node_forwarding }}"
    content: "{{ __node_forwarding_settings }}"
# The lines of that file, in the form in which sysctl prints settings.
__node_kernel_settings: "{{ __node_forwarding_settings.splitlines() | select('match', 'net[.]') }}"

# The cluster's settings, from the variables of its first node.
__node_of_cluster:
  pods: "{{ node_pods }}"
  engine: "{{ node_engine }}"
  cloud: "{{ node_cloud }}"
  profile: "{{ node_profile }}"
  fencing: "{{ node_fencing }}"
  fencing_cloud: "{{ node_fencing_cloud }}"
  fencing_tag: "{{ node_fencing_tag }}"
  quorum_device: "{{ node_quorum_device }}"
  elector: "{{ node_elector }}"
  checks: "{{ node_checks }}"
  notify: "{{ node_notify }}"
  services: "{{ node_services }}"
  virtual_router_ids: "{{ node_virtual_router_ids }}"
__node_inputs: "{{ __node_of_cluster | combine({'cluster': node_cluster, 'nodes': node_nodes, 'predicted': ansible_check_mode}) }}"

# Variables, besides the VIPs, checks, hooks and services, in which the example inventory has placeholders.
__node_settings: >-
  {{ query('ansible.builtin.varnames', '^cloudvip_(?!(vips|pods|checks|notify|services|cluster|(present_|wanted_)?nodes|(newest_)?model)$)',
           '^ansible_user$') }}
__node_placeholders: >-
  {{ dict(__node_settings | zip(query('ansible.builtin.vars', *__node_settings)))
     | combine({'ansible_host': dict(node_nodes | zip(node_nodes | map('extract', hostvars) | map(attribute='ansible_host', default='')))}) }}

__node_vnics: >-
  {{ dict(node_nodes | zip(node_nodes | map('extract', hostvars, ['ansible_facts', 'cloudvip_vnic']) | map('default', {})))
     | combine(node_remembered | default({})) }}

__node_refusal: "{{ (['The inventory cannot be used; nothing was touched.'] + __node_problems) | join('\n- ') }}"
