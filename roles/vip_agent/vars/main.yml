---
# The files, users and units that the role installs. Both drift detection and the tasks read these lists. A file has `src` (a template in
# templates/vip_agent), `dest` and optionally `mode`. `wanted: false` deletes the file, and `when: false` leaves it as it is.

# The agent is one archive with its sources and bytecode. It is replaced atomically, so no process runs a mixture of two versions.
__vip_agent_program:
  sources: agent/cloudvip
  path: /usr/lib/cloudvip/cloudvip.zip
  python: "{{ vip_agent_python }}"

__vip_agent_entry_points:
  - {src: cloudvip.j2, dest: /usr/sbin/cloudvip, mode: "0755"}
  - {src: vips.j2, dest: /usr/lib/ocf/resource.d/cloudvip/vips, mode: "0755"}
  - {src: unit.j2, dest: /usr/lib/ocf/resource.d/cloudvip/unit, mode: "0755"}
  - {src: alert.j2, dest: /usr/lib/cloudvip/alert, mode: "0755"}

# Pacemaker looks for fence agents only in this directory.
__vip_agent_fence_agent: &fence_agent {src: fence_cloudvip.j2, dest: /usr/sbin/fence_cloudvip, mode: "0755"}
__vip_agent_runtime_directory: &runtime_directory {src: tmpfiles.conf.j2, dest: /usr/lib/tmpfiles.d/cloudvip.conf}

__vip_agent_system_files:
  - *runtime_directory
  - {<<: *fence_agent, when: "{{ __vip_agent_plan.can_fence }}"}
  - {src: cloudvip-farewell.service.j2, dest: /etc/systemd/system/cloudvip-farewell.service}
  - {src: cloudvip-health.service.j2, dest: /etc/systemd/system/cloudvip-health.service}
  - {src: cloudvip-history.path.j2, dest: /etc/systemd/system/cloudvip-history.path}
  - {src: cloudvip-history.service.j2, dest: /etc/systemd/system/cloudvip-history.service}
  - {src: cloudvip-interfaces.service.j2, dest: /etc/systemd/system/cloudvip-interfaces.service}
  - {src: cloudvip-interfaces.timer.j2, dest: /etc/systemd/system/cloudvip-interfaces.timer}
  - {src: cloudvip-notify.path.j2, dest: /etc/systemd/system/cloudvip-notify.path}
  - {src: cloudvip-notify.service.j2, dest: /etc/systemd/system/cloudvip-notify.service}
  - {src: cloudvip-shutdown.service.j2, dest: /etc/systemd/system/cloudvip-shutdown.service}
  - {src: cloudvip-token.service.j2, dest: /etc/systemd/system/cloudvip-token.service}
  - {src: cloudvip-token.timer.j2, dest: /etc/systemd/system/cloudvip-token.timer}
  - {src: cloudvip-metrics.service.j2, dest: /etc/systemd/system/cloudvip-metrics.service, wanted: "{{ vip_agent_metrics | bool }}"}
  - {src: cloudvip-metrics.timer.j2, dest: /etc/systemd/system/cloudvip-metrics.timer, wanted: "{{ vip_agent_metrics | bool }}"}
  # Delete the unit of the role `external` if the cluster no longer has an elector. The service exits once its unit file is gone.
  - dest: [/etc/systemd/system/multi-user.target.wants/cloudvip-elector.service, /etc/systemd/system/cloudvip-elector.service]
    wanted: false
    when: "{{ not __vip_agent_plan.has_elector }}"

__vip_agent_config_files:
  # The applied model, which only the playbooks read. The list of a run's changes says more than a diff of it would.
  - {src: model.json.j2, dest: /etc/cloudvip/model.json, mode: "0600", hidden_keys: [model]}
  # Hide two keys in diffs: the elector's URL or command may contain a secret, and `site` (the settings of the last run) repeats it.
  - {src: config.json.j2, dest: /etc/cloudvip/config.json, mode: "0640", hidden_keys: [elector, site]}
  # keepalived does not run the checks as root. Its user stays a reader with any engine, because keepalived still runs during a change of the engine.
  - src: checks.json.j2
    dest: /etc/cloudvip/checks.json
    mode: "{{ '0640' if __vip_agent_plan.has_secret_checks else '0644' }}"
    reader: keepalived_script
    hidden_keys: [command, url]
    wanted: "{{ __vip_agent_plan.has_checks }}"

# The fencing secrets: either the nodes' fence devices, or a cloud credential and the certificate of a private CA.
__vip_agent_fencing_files:
  - {src: fence-devices.json.j2, dest: /etc/cloudvip/fence-devices.json, mode: "0600", wanted: "{{ __vip_agent_plan.has_devices }}"}
  - {src: fencing.json.j2, dest: /etc/cloudvip/fencing.json, mode: "0600", wanted: "{{ __vip_agent_plan.has_credential }}"}
  - src: fencing-ca.pem.j2
    dest: /etc/cloudvip/fencing-ca.pem
    mode: "0600"
    wanted: "{{ __vip_agent_plan.has_credential and vip_agent_fencing_credential.ca is truthy }}"

# With `cloudvip_cloud: command`: the user's script and its secrets. The mode also keeps both out of diffs.
__vip_agent_script_files:
  - {src: command.j2, dest: /etc/cloudvip/command, mode: "0700", wanted: "{{ __vip_agent_plan.has_script }}"}
  - {src: command-secrets.json.j2, dest: /etc/cloudvip/command-secrets.json, mode: "0600", wanted: "{{ __vip_agent_plan.has_script }}"}

# The files that the trial installs in a temporary place, to test them before they replace the active files.
__vip_agent_trial_files: "{{ __vip_agent_entry_points + __vip_agent_config_files + __vip_agent_fencing_files + __vip_agent_script_files }}"

__vip_agent_notify_files:
  - {src: notify.json.j2, dest: /etc/cloudvip/notify.json, mode: "0600", when: "{{ __vip_agent_plan.writes_hooks }}"}

__vip_agent_metrics_files:
  - {dest: "{{ __vip_agent_plan.stale_metrics_files }}", wanted: false}

__vip_agent_service_files:
  - {src: service.conf.j2, dest: "{{ __vip_agent_plan.services.following | map(attribute='drop_in') | list }}"}
  - {dest: "{{ __vip_agent_plan.services.old_files + __vip_agent_reviewed.outdated | default([]) }}", wanted: false}

# These files keep network managers from removing VIPs. ifupdown needs none, because it configures only the interfaces that it lists. Netplan uses one
# of these two managers.
__vip_agent_network_files:
  - {src: 90-cloudvip.conf.j2, dest: /etc/NetworkManager/conf.d/90-cloudvip.conf, wanted: "{{ 'NetworkManager' in __vip_agent_plan.network.managers }}"}
  # systemd-networkd uses the first file that matches an interface, so this name sorts before Netplan's `10-*` files.
  - src: 05-cloudvip.network.j2
    dest: /etc/systemd/network/05-cloudvip.network
    wanted: "{{ 'systemd-networkd' in __vip_agent_plan.network.managers }}"
  # These drop-ins keep systemd-networkd from removing VIPs from the interfaces that it still manages.
  - {src: keep.conf.j2, dest: "{{ __vip_agent_plan.network.drop_ins }}"}

__vip_agent_users: "{{ ['cloudvip-notify'] if __vip_agent_plan.has_hooks else [] }}"

# The units to enable and start. `cloud_units` are the cloud's own, which is cloudvip-token.timer in Oracle Cloud and AWS. `shutdown_units` is
# cloudvip-shutdown.service, unless somebody else owns the cluster. cloudvip-history.path also starts cloudvip-notify.path, and
# cloudvip-farewell.service, which records the last events at shutdown.
__vip_agent_units: >-
  {{ ['cloudvip-history.path'] + __vip_agent_plan.shutdown_units + __vip_agent_plan.cloud_units
     + (['cloudvip-metrics.timer'] if vip_agent_metrics | bool else []) }}
# Units that only some configurations need. Each is started if `runs` is true, and stopped otherwise.
__vip_agent_optional_units:
  - {name: cloudvip-interfaces.timer, runs: "{{ __vip_agent_plan.needs_timer }}"}
  - {name: cloudvip-health.service, runs: "{{ 'watches_health' in __vip_agent_plan.config }}"}

__vip_agent_python_by_platform:
  default: /usr/bin/python3
  # On Enterprise Linux 8, /usr/bin/python3 may be missing, or be any version that an administrator has chosen.
  RedHat 8: /usr/libexec/platform-python

# The cluster's nodes in this play that are not listed as absent, including failed nodes.
__vip_agent_present_nodes: "{{ vip_agent_model.nodes | reject('in', vip_agent_absent_nodes) | select('in', ansible_play_hosts_all) | list }}"

# The running units that the role reloads or restarts if one of these files changes, for the list of a run's changes.
__vip_agent_restarts:
  - files: "{{ [{'dest': __vip_agent_program.path}] + __vip_agent_entry_points + __vip_agent_system_files + __vip_agent_plan.cloud_files }}"
    reload: [cloudvip-vrrp.service]
    restart: [cloudvip-elector.service, cloudvip-health.service, cloudvip-router.service, cloudvip-sync.service]
  - {files: "{{ __vip_agent_notify_files }}", restart: [cloudvip-notify.service]}
  - files: "{{ __vip_agent_network_files }}"
    reload: [NetworkManager.service]
    restart: "{{ ['systemd-networkd.service'] if __vip_agent_plan.has_own_engine else [] }}"

# The state that drift detection compares with the node: see Declaration in plugins/plugin_utils/_roles/role.py.
__vip_agent_declared:
  program: "{{ __vip_agent_program }}"
  files: >-
    {{ __vip_agent_entry_points + __vip_agent_system_files + __vip_agent_plan.cloud_files + __vip_agent_config_files
       + __vip_agent_fencing_files + __vip_agent_script_files + __vip_agent_notify_files + __vip_agent_service_files + __vip_agent_network_files
       + __vip_agent_metrics_files }}
  users: "{{ __vip_agent_users }}"
  units: "{{ __vip_agent_units + __vip_agent_optional_units | selectattr('runs') | map(attribute='name') | list }}"
  stopped_units: "{{ __vip_agent_optional_units | rejectattr('runs') | map(attribute='name') | list }}"
