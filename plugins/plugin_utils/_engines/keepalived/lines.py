# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""What marks a ``keepalived.conf`` of the role, and which lines any version of the role has written into it."""

# A setting, not a comment, so no change of wording loses it. The role's __keepalived_mark is the same.
MARK = "vrrp_script cloudvip_consumer {"

# Add each new line of the template, and never delete one: nodes still have what an older version wrote.
# {{}} stands for any value.
EVER_WRITTEN = """
{{}}={{}}
include /run/cloudvip/interfaces.conf
include /etc/keepalived/conf.d/*.conf
global_defs {
    router_id {{}}
    enable_script_security
    script_user keepalived_script
    vrrp_version 3
    vrrp_check_unicast_src
    vrrp_higher_prio_send_advert true
    vrrp_startup_delay {{}}
    vrrp_notify_fifo /run/cloudvip/vrrp.fifo
    dynamic_interfaces
    max_auto_priority 50
    min_auto_priority_delay 50000
    vrrp_rlimit_rttime 2000000
}
vrrp_script cloudvip_consumer {
    script "/usr/bin/env systemctl is-active --quiet cloudvip-vrrp.service"
    user root
}
vrrp_script {{}} {
    script "/usr/sbin/cloudvip check --optional {{}}"
    interval {{}}
    timeout {{}}
    fall {{}}
    rise {{}}
}
track_file cloudvip_{{}} {
    file /run/cloudvip/weight-{{}}.json
    weight 1
    init_file 0
}
vrrp_instance {{}} {
    state BACKUP
    interface {{}}
    virtual_router_id {{}}
    priority {{}}
    advert_int {{}}
    down_timer_adverts {{}}
    nopreempt
    preempt_delay {{}}
    unicast_src_ip {{}}
    unicast_peer {
        {{}}
    }
    track_interface {
        {{}}
    }
    track_script {
        {{}}
    }
    track_file {
        cloudvip_{{}}
    }
    virtual_ipaddress {
        {{}} dev lo scope host no_track
    }
    include /etc/keepalived/conf.d/{{}}/*.conf
}
"""
