---
# What the role puts on a node. The comparison in main.yml and the tasks both read these lists.

__keepalived_packages: [keepalived]

__keepalived_conf: {src: keepalived.conf.j2, dest: /etc/keepalived/keepalived.conf}

__keepalived_consumer_unit: &consumer /etc/systemd/system/cloudvip-vrrp.service

# Each has `src`, a template in templates/keepalived, `dest`, and perhaps `mode`.
__keepalived_files:
  - {src: cloudvip-vrrp.service.j2, dest: *consumer}
  - {src: cloudvip.conf.j2, dest: /etc/systemd/system/keepalived.service.d/cloudvip.conf}
  # One file in each directory for people's own lines, because keepalived complains about an include that matches nothing.
  - {src: own.conf.j2, dest: "{{ __keepalived_plan.own_files }}"}

# It runs the health checks.
__keepalived_user: keepalived_script

# The consumer claims and releases the VIPs as keepalived tells it. systemd starts it together with keepalived.
__keepalived_consumer: cloudvip-vrrp.service
__keepalived_units: [keepalived.service]

__keepalived_selinux: /var/lib/selinux/*/active/modules/400/cloudvip_keepalived

# The keywords that only some releases of keepalived know.
__keepalived_keywords: [down_timer_adverts]

# advert_int in seconds.
__keepalived_profiles:
  # For one availability domain or a lab, where the network loses no packets.
  fast: {advert_int: 0.1, down_timer_adverts: 5}
  # Tolerates the short pauses that virtual machines have every day.
  balanced: {advert_int: 0.1, down_timer_adverts: 12}
  # Tolerates most interruptions by maintenance between availability domains.
  tolerant: {advert_int: 1, down_timer_adverts: 20}

# The nodes that the run has.
__keepalived_present_nodes: "{{ keepalived_nodes | reject('in', keepalived_absent_nodes) | list }}"
# The instances that keepalived.conf gets.
__keepalived_instances: "{{ __keepalived_plan.instances }}"

# All that a run compares with the node: see Declaration in plugins/plugin_utils/_roles/role.py.
__keepalived_declared:
  packages: "{{ __keepalived_packages }}"
  files: "{{ [__keepalived_conf] + __keepalived_files }}"
  users: ["{{ __keepalived_user }}"]
  units: "{{ [__keepalived_consumer] + __keepalived_units }}"
  switch: keepalived.service
  # The role stops them if they are ours.
  stopped_units: [pacemaker.service, corosync.service]
