---
# The packages, files and units that the role installs. Both drift detection and the tasks read these lists.

__keepalived_packages: [keepalived]

__keepalived_conf_path: &conf /etc/keepalived/keepalived.conf
__keepalived_conf: {src: keepalived.conf.j2, dest: *conf}

__keepalived_consumer_unit: &consumer /etc/systemd/system/cloudvip-vrrp.service

# Each entry has `src` (a template in templates/keepalived), `dest` and optionally `mode`.
__keepalived_files:
  - {src: cloudvip-vrrp.service.j2, dest: *consumer}
  - {src: cloudvip.conf.j2, dest: /etc/systemd/system/keepalived.service.d/cloudvip.conf}
  # A placeholder in each directory for user configuration, because keepalived complains about an include that matches no file.
  - {src: own.conf.j2, dest: "{{ __keepalived_plan.own_files }}"}

# The unprivileged user that runs the health checks.
__keepalived_user: keepalived_script

# The consumer reads keepalived's state changes from a FIFO, and claims or releases the VIPs. systemd starts it together with keepalived.
__keepalived_consumer: cloudvip-vrrp.service
__keepalived_units: [keepalived.service]

__keepalived_selinux: /var/lib/selinux/*/active/modules/400/cloudvip_keepalived

# Configuration keywords that only some keepalived versions support, each with the release whose notes announce it.
__keepalived_keywords: {down_timer_adverts: 2.2.3}

# The VRRP timers of each profile. advert_int is in seconds.
__keepalived_profiles:
  # For one availability domain or a lab, where the network loses no packets.
  fast: {advert_int: 0.1, down_timer_adverts: 5}
  # Tolerates the short pauses that virtual machines have every day.
  balanced: {advert_int: 0.1, down_timer_adverts: 12}
  # Tolerates most interruptions by maintenance between availability domains.
  tolerant: {advert_int: 1, down_timer_adverts: 20}

# The nodes that are not listed as absent.
__keepalived_present_nodes: "{{ keepalived_nodes | reject('in', keepalived_absent_nodes) | list }}"
# The VRRP instances to write into keepalived.conf.
__keepalived_instances: "{{ __keepalived_plan.instances }}"

# The running units that the role reloads or restarts if one of these files changes, for the list of a run's changes.
__keepalived_restarts:
  - {files: [dest: *conf], reload: [keepalived.service]}

# The state that drift detection compares with the node: see Declaration in plugins/plugin_utils/_roles/role.py.
__keepalived_declared:
  packages: "{{ __keepalived_packages }}"
  files: "{{ [__keepalived_conf] + __keepalived_files }}"
  users: ["{{ __keepalived_user }}"]
  units: "{{ [__keepalived_consumer] + __keepalived_units }}"
  switch: keepalived.service
  # The role stops them if they are ours.
  stopped_units: [pacemaker.service, corosync.service]
