---
# The other files in this directory override these for their platforms.
__vip_agent_platform_python: /usr/bin/python3
__vip_agent_platforms:
  - "{{ role_path }}/vars/{{ ansible_facts['os_family'] }}.yml"
  - "{{ role_path }}/vars/{{ ansible_facts['os_family'] }}_{{ ansible_facts['distribution_major_version'] }}.yml"
  - "{{ role_path }}/vars/{{ ansible_facts['distribution'] }}.yml"
  - "{{ role_path }}/vars/{{ ansible_facts['distribution'] }}_{{ ansible_facts['distribution_major_version'] }}.yml"

# What the module node_info has found, for the entry point `vips` or for the role `node`.
__vip_agent_found: "{{ __vip_agent_looked | default(node_found) | default({}) }}"

# Many tasks read the configuration, and Ansible would build it again for each. So `configure` keeps it as a fact of this name.
__vip_agent_config: "{{ __vip_agent_built_config }}"
__vip_agent_built_config: >-
  {{ vip_agent_model | cloudvip.ha.agent_config(
       node=vip_agent_node,
       vnics=vip_agent_vnic.vnics,
       private_ips=vip_agent_private_ips or none,
       predicted=ansible_check_mode,
       oci=__vip_agent_oci if __vip_agent_cloud == 'oci' else none) }}
__vip_agent_cloud: "{{ vip_agent_model.cloud | default('oci') }}"
# Before ansible-core 2.19, null only stays null inside of a dictionary that a template returns.
__vip_agent_oci: "{{ __vip_agent_oci_texts | combine({'ca_bundle': vip_agent_oci_ca_bundle or none}) }}"
__vip_agent_oci_texts:
  tenancy_id: "{{ vip_agent_vnic.tenancy_id }}"
  instance_id: "{{ vip_agent_vnic.instance_id }}"
  endpoint: "{{ vip_agent_oci_endpoint }}"
  federation_endpoint: "{{ vip_agent_oci_federation_endpoint }}"
  metadata_url: "{{ vip_agent_oci_metadata_url }}"

__vip_agent_config_file:
  path: /etc/cloudvip/config.json
  content: "{{ lookup('cloudvip.ha.template', 'config.json.j2') }}"
  mode: "0640"

# Everybody may read the checks, because keepalived does not run them as root.
__vip_agent_checks: "{{ vip_agent_model.checks | default([]) }}"
__vip_agent_checks_file:
  path: /etc/cloudvip/checks.json
  content: "{{ lookup('cloudvip.ha.template', 'checks.json.j2') }}"
  mode: "0644"
__vip_agent_checks_files: "{{ [__vip_agent_checks_file] if __vip_agent_checks else [] }}"
# The user that runs the checks.
__vip_agent_checks_user: "{{ 'keepalived_script' if vip_agent_model.engine | default('') == 'keepalived' else 'root' }}"
# Checks that are new to the node, and all of them if another user runs them from now on.
__vip_agent_checks_known: "{{ vip_agent_vnic.health_checks | default({}) }}"
__vip_agent_checks_new: >-
  {{ __vip_agent_checks
     | difference(__vip_agent_checks_known.checks | default([]) if __vip_agent_checks_known.user | default('') == __vip_agent_checks_user else []) }}

# In OpenStack, the credential with which the nodes switch each other off, and the certificates of a private authority.
__vip_agent_credential: >-
  {{ vip_agent_fencing_credential | combine({'ca': __vip_agent_authority_path if vip_agent_fencing_credential.ca else none}) }}
__vip_agent_credential_path: /etc/cloudvip/fencing.json
__vip_agent_authority_path: /etc/cloudvip/fencing-ca.pem
__vip_agent_credential_files:
  - path: "{{ __vip_agent_credential_path }}"
    content: "{{ lookup('cloudvip.ha.template', 'fencing.json.j2') }}"
    mode: "0600"
  - path: "{{ __vip_agent_authority_path }}"
    content: "{{ vip_agent_fencing_credential.ca }}"
    mode: "0600"
__vip_agent_fencing_files: >-
  {{ __vip_agent_credential_files[: 2 if vip_agent_fencing_credential.ca else 1] if __vip_agent_has_credential | bool else [] }}
__vip_agent_has_credential: "{{ vip_agent_model.fencing | default('none') == 'openstack' }}"

# Whether the cluster has new health checks, or has or had services, notifications or a credential for fencing. Most have none, so one task
# asks for all four: Ansible needs time for each task that it skips.
__vip_agent_has_rare: >-
  {{ (__vip_agent_checks_new or __vip_agent_units or vip_agent_vnic.site.units | default([]) or vip_agent_model.notify | default([])
      or vip_agent_vnic.site.notify | default(false) or __vip_agent_has_credential | bool) is truthy }}

# The units that follow VIP groups, and those that the node gives back to systemd, because the inventory no longer lists them.
__vip_agent_units: "{{ vip_agent_model.services | default([]) | map(attribute='unit') | select }}"
__vip_agent_retired_units: "{{ vip_agent_vnic.site.units | default([]) | difference(__vip_agent_units) }}"
__vip_agent_service_path: /etc/systemd/system/\1.service.d/50-cloudvip.conf
# The units that have a check of their own, and those that have none or no longer follow a group.
__vip_agent_checked_units: "{{ vip_agent_model.services | default([]) | selectattr('check', 'defined') | map(attribute='unit') }}"
__vip_agent_unchecked_units: "{{ __vip_agent_units | union(__vip_agent_retired_units) | difference(__vip_agent_checked_units) }}"
__vip_agent_service_check_path: /etc/cloudvip/check-\1.service.json
__vip_agent_service_files: >-
  {{ dict(__vip_agent_units | map('regex_replace', '^(.+)$', __vip_agent_service_path)
          | product([lookup('cloudvip.ha.template', 'service.conf.j2')]))
     | dict2items(key_name='path', value_name='content') }}

# Whom the node tells of VIPs that have moved.
__vip_agent_notify: >-
  {{ {'hooks': vip_agent_notify | cloudvip.ha.notify_hooks}
     | combine({'oci': __vip_agent_oci | combine({'notification_endpoint': vip_agent_oci_notification_endpoint})}
               if 'topic' in vip_agent_model.notify | default([]) else {}) }}
__vip_agent_notify_file:
  path: /etc/cloudvip/notify.json
  content: "{{ lookup('cloudvip.ha.template', 'notify.json.j2') }}"
  mode: "0600"

# The interfaces that cloudvip will stop configuring. They keep their configuration until the cluster has released the removed VIPs on them.
__vip_agent_retired_macs: >-
  {{ vip_agent_vnic.vnics | selectattr('owned') | map(attribute='mac')
     | difference(__vip_agent_config.interfaces | map(attribute='mac')) }}
__vip_agent_unmanaged: >-
  {{ (__vip_agent_config.interfaces | map(attribute='mac') + ([] if ansible_check_mode else __vip_agent_retired_macs)) | sort }}
# Names of those interfaces that NetworkManager cannot recognise by their MAC address.
__vip_agent_unmanaged_names: >-
  {{ vip_agent_vnic.vnics | selectattr('mac', 'in', __vip_agent_unmanaged) | rejectattr('permanent')
     | map(attribute='interface') | select }}

# The file that makes each network manager ignore the interfaces that cloudvip configures. ifupdown needs none, because it configures
# only listed interfaces. Netplan uses one of these two.
__vip_agent_keep_off:
  NetworkManager:
    path: /etc/NetworkManager/conf.d/90-cloudvip.conf
    content: "{{ lookup('cloudvip.ha.template', '90-cloudvip.conf.j2') }}"
  # The first file that matches an interface wins. Netplan's files begin with 10.
  systemd-networkd:
    path: /etc/systemd/network/05-cloudvip.network
    content: "{{ lookup('cloudvip.ha.template', '05-cloudvip.network.j2') }}"
__vip_agent_keep_off_files: >-
  {{ (vip_agent_vnic.network_managers if __vip_agent_unmanaged else []) | map('extract', __vip_agent_keep_off) }}

# On the interfaces that systemd-networkd configures, it must not remove VIPs. Each of its files for them gets a drop-in that says so.
__vip_agent_keep_paths: >-
  {{ vip_agent_vnic.vnics | rejectattr('mac', 'in', __vip_agent_unmanaged) | map(attribute='network_file') | select
     | map('basename') | map('regex_replace', '^(.+)$', '/etc/systemd/network/\1.d/90-cloudvip.conf') }}
__vip_agent_keep_files: >-
  {{ dict(__vip_agent_keep_paths | product([lookup('cloudvip.ha.template', 'keep.conf.j2')]))
     | dict2items(key_name='path', value_name='content') if __vip_agent_keep_paths else [] }}

# The timer that keeps the interfaces configured. If the run comes to its task a second time, what `node_info` has found may be out of date.
__vip_agent_timer_state: "{{ 'started' if __vip_agent_config.interfaces or __vip_agent_config.shared_interfaces else 'stopped' }}"
__vip_agent_needs_timer: >-
  {{ __vip_agent_timer is defined or 'cloudvip-interfaces.timer' not in __vip_agent_found[__vip_agent_timer_state] | default([]) }}

# The units that always run. In other clouds than OCI, no takeover needs a token.
__vip_agent_helpers: "{{ (['cloudvip-token.timer'] if __vip_agent_cloud == 'oci' else []) + ['cloudvip-history.path'] }}"

# Pacemaker looks for fence agents only in this directory.
__vip_agent_fence_file:
  path: /usr/sbin/fence_cloudvip
  content: "{{ lookup('cloudvip.ha.template', 'fence_cloudvip.j2') }}"
  mode: "0755"

# One task writes all files, because each task costs time.
__vip_agent_entry_points:
  - path: /usr/lib/ocf/resource.d/cloudvip/vips
    content: "{{ lookup('cloudvip.ha.template', 'vips.j2') }}"
    mode: "0755"
  - path: /usr/lib/ocf/resource.d/cloudvip/unit
    content: "{{ lookup('cloudvip.ha.template', 'unit.j2') }}"
    mode: "0755"
  - path: /usr/sbin/cloudvip
    content: "{{ lookup('cloudvip.ha.template', 'cloudvip.j2') }}"
    mode: "0755"
  - path: /usr/lib/cloudvip/alert
    content: "{{ lookup('cloudvip.ha.template', 'alert.j2') }}"
    mode: "0755"

# These are the same on all nodes. As templates, they would cost each run a second.
__vip_agent_files: "{{ __vip_agent_entry_points + (role_path ~ '/files/system') | cloudvip.ha.file_tree('') }}"

# Only for nodes that write metrics.
__vip_agent_metrics_files:
  - path: /etc/systemd/system/cloudvip-metrics.service
    content: "{{ lookup('cloudvip.ha.template', 'cloudvip-metrics.service.j2') }}"
  - path: /etc/systemd/system/cloudvip-metrics.timer
    content: "{{ lookup('cloudvip.ha.template', 'cloudvip-metrics.timer.j2') }}"
# systemd makes this link when the timer is enabled.
__vip_agent_metrics_link: /etc/systemd/system/timers.target.wants/cloudvip-metrics.timer

# What the role `external` leaves on the node.
__vip_agent_elector_files:
  - /etc/systemd/system/multi-user.target.wants/cloudvip-elector.service
  - /etc/systemd/system/cloudvip-elector.service

# The failures that the node has found. Those of the cluster count only if `vip_agent_examine_cluster` is set.
__vip_agent_current_failures: >-
  {{ __vip_agent_examined.stdout | default('[]', true) | from_json | selectattr('level', 'eq', 'failure')
     | rejectattr('subject', 'in', [] if vip_agent_examine_cluster | bool else ['cluster']) }}

# The nodes of the cluster that are in this run. Another cluster's failures are no reason to stop waiting.
__vip_agent_peers: "{{ (vip_agent_model | default({})).nodes | default(ansible_play_hosts) | select('in', ansible_play_hosts) }}"

# A text that says what the nodes still wait for. It is empty if nothing is wrong, and also if a failure needs a person: the run then
# fails anyway, and waiting is pointless.
__vip_agent_awaited_text: >-
  {{ dict(__vip_agent_peers | zip(__vip_agent_peers | map('extract', hostvars, 'vip_agent_failures'))) | cloudvip.ha.doctor_awaited }}
__vip_agent_waited: "{{ (now().timestamp() - __vip_agent_examined_at | float) | int }}"
__vip_agent_wait_progress: "{{ __vip_agent_waited }} of at most {{ vip_agent_prove_timeout }} s: {{ __vip_agent_awaited_text }}"
__vip_agent_should_wait: >-
  {{ vip_agent_failures | length > 0 and __vip_agent_waited | int < vip_agent_prove_timeout | int and __vip_agent_awaited_text | length > 0 }}

# Whether the inventory has dropped VIPs or interfaces that the node had before this run.
__vip_agent_has_leftovers: >-
  {{ vip_agent_vnic.vips | default([]) is not subset(vip_agent_model.groups | map(attribute='vips') | flatten | map(attribute='address'))
     or __vip_agent_retired_macs | length > 0 or vip_agent_model.absent | length > 0 }}

# What is wrong according to `cloudvip status` on this node.
__vip_agent_status_problems: >-
  {{ (__vip_agent_status.stdout | from_json | cloudvip.ha.vip_unsettled(model=vip_agent_model, node=vip_agent_node))
     if __vip_agent_status.rc == 0 else [vip_agent_node ~ ': ' ~ (__vip_agent_status.stderr or __vip_agent_status.stdout)] }}
__vip_agent_verify_seconds: "{{ (now().timestamp() - __vip_agent_verified_at | float) | int }}"
__vip_agent_should_verify_again: >-
  {{ __vip_agent_verify_problems | length > 0 and __vip_agent_verify_seconds | int < vip_agent_verify_timeout | int }}
__vip_agent_verify_progress: >-
  {{ __vip_agent_verify_seconds }} of at most {{ vip_agent_verify_timeout }} s:
  {{ ansible_play_hosts | map('extract', hostvars) | map(attribute='__vip_agent_verify_problems', default=[]) | flatten | join('; ') | truncate(300) }}
