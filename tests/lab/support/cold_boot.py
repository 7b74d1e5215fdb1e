# SPDX-License-Identifier: GPL-3.0-or-later
"""Shorten Pacemaker's first election in a restored cluster.

When all nodes boot at once, Pacemaker looks for an existing coordinator for `dc-deadtime`: 60 s with three nodes and
fencing. That time protects a slow node from being fenced. Here Pacemaker starts only when corosync has all members, so
the first election can do without it. The tests then get the cluster with its own setting.
"""

import xml.etree.ElementTree as ET

from tests.lab.support.lab import wait_until

_HOLD = "/etc/systemd/system/pacemaker.service.d/zz-cold-boot.conf"
_DEADTIME = "crm_attribute --name dc-deadtime"
_OFFLINE = f"CIB_file=/var/lib/pacemaker/cib/cib.xml {_DEADTIME}"
_JOINED = "corosync-cmapctl runtime.members | grep -c '= joined'"
_LISTED = "grep -c ring0_addr /etc/corosync/corosync.conf"


def prepare(cluster):
    """Before saving: keep Pacemaker from starting at the next boot, until `finish` starts it."""
    if cluster.engine == "pacemaker":
        cluster.everywhere(f"mkdir -p $(dirname {_HOLD}) && printf '[Unit]\\nConditionPathExists=!{_HOLD}\\n' >{_HOLD}")


def finish(cluster):
    """After restoring: start Pacemaker, and wait until it is idle."""
    if cluster.engine != "pacemaker":
        return
    first, is_complete = cluster.nodes[0], f'[ "$({_JOINED})" = "$({_LISTED})" ]'
    wait_until("corosync's members", lambda: all(cluster.succeeds(node, is_complete) for node in cluster.nodes), 90)
    deadtime = cluster.sh(first, f"{_OFFLINE} --query --quiet --default 20s").strip()
    cluster.everywhere(f"{_OFFLINE} --update 1s && rm {_HOLD} && systemctl daemon-reload")
    cluster.everywhere(f"rmdir --ignore-fail-on-non-empty $(dirname {_HOLD}) && systemctl start pacemaker")
    wait_until("an idle Pacemaker with all nodes", lambda: _is_idle(cluster, first), 90)
    cluster.sh(first, f"{_DEADTIME} --update {deadtime}")


def _is_idle(cluster, node):
    cib = ET.fromstring(cluster.sh(node, "cibadmin --query", check=False) or "<cib/>")
    joined = {state.get("id"): state.get("uname") for state in cib.iter("node_state") if state.get("join") == "member"}
    if len(joined) < len(cluster.nodes) or cib.get("dc-uuid") not in joined:
        return False
    return "S_IDLE" in cluster.command(node, f"crmadmin --timeout 3000 --status {joined[cib.get('dc-uuid')]}")[1]
