# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Recognize the role's ``keepalived.conf``, and find lines in it that a user has added."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping

# Joins a line to the opening lines of its enclosing blocks, as in "global_defs { > vrrp_version 3".
_WITHIN = " > "
_VALUE = f"(?:(?!{_WITHIN}).)+"

# The line that identifies the role's keepalived.conf. It is a setting, so that rewording comments cannot lose it.
MARK = "vrrp_script cloudvip_consumer {"

# Every line that any version of the template has written; {{}} matches any value. Add each new line of the template,
# and never delete one, because nodes still have files from older versions.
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
track_file cloudvip.health.{{}} {
    file /run/cloudvip/unhealthy-{{}}.json
    weight 1
    init_file 0
}
track_file cloudvip.address.{{}} {
    file /run/cloudvip/address-{{}}.json
    weight 1
    init_file 0
}
vrrp_instance {{}} {
    state BACKUP
    interface {{}}
    dont_track_primary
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
        cloudvip.health.{{}}
        cloudvip.address.{{}}
    }
    virtual_ipaddress {
        {{}} dev lo scope host no_track
    }
    include /etc/keepalived/conf.d/{{}}/*.conf
}
"""


def keepalived_own_lines(configurations: Mapping[str, str], template: str) -> list[str]:
    """Return the lines that a person has added to configurations that the role has written.

    Values may differ from the inventory. Only lines that no version of the role has written count.

    :param configurations: for each node the text of its ``keepalived.conf``; files that the role did not write are
        skipped
    :param template: the text of the role's template
    """
    # Drop Jinja statements, and `ansible_managed`, which renders only comments.
    written = re.sub(r"{%.*?%}|{{ ansible_managed .*?}}", "", EVER_WRITTEN + template)
    known = [
        re.compile(_VALUE.join(map(re.escape, re.split(r"{{.*?}}", _WITHIN.join(line))))) for line in _lines(written)
    ]
    found: list[str] = []
    for node, text in configurations.items():
        unknown: tuple[str, ...] | None = None
        if MARK not in text.splitlines():
            continue
        for line in _lines(text):
            if unknown and line[: len(unknown)] == unknown:
                # Skip lines of a block that is already in the result.
                continue
            unknown = None
            if not any(pattern.fullmatch(_WITHIN.join(line)) for pattern in known):
                unknown = line
                found.append(f"{node}: {_WITHIN.join(word.rstrip(' {') for word in line)}")
    return found


def _lines(text: str) -> Iterator[tuple[str, ...]]:
    """Yield each line as a tuple: the opening lines of its enclosing blocks, then the line. Skip comments."""
    blocks: list[str] = []
    for line in (line.strip() for line in text.splitlines()):
        if line == "}":
            del blocks[-1:]
        elif line and line[0] not in "#!":
            yield (*blocks, line)
            if line.endswith("{"):
                blocks.append(line)
