# SPDX-License-Identifier: GPL-3.0-or-later
"""Force the worst order in which the nodes' Pacemaker can stop.

When a node's controller has left, the coordinator deletes the node's transient attributes. If another node asks for its
shutdown before the first node's attribute daemon has left too, the first node's `shutdown` is written again. That node
then counts as offline with active resources.
"""

import contextlib
import time

_DROP_IN = "/run/systemd/system/pacemaker.service.d/order.conf"
_SCRIPT = "/run/before-stop"
# The scheduler stops between the controller and the attribute daemon.
_LINGER = "pid=$(pidof pacemaker-schedulerd); kill -STOP $pid; (sleep 5; kill -CONT $pid) &"
# A node whose controller has left is online and pending while its corosync runs.
_WAIT = "while crm_mon -1 --output-as=xml | grep -q 'name=.{}. .*online=.true.*pending=.false'; do sleep 0.1; done"


def _before_stop(cluster, node, script):
    """Have systemd run a script before it signals Pacemaker."""
    cluster.sh(node, f"cat >{_SCRIPT} <<'END'\n{script}\nEND")
    unit = f"[Service]\\nExecStop=/bin/sh {_SCRIPT}\\n"
    cluster.sh(node, f"mkdir -p $(dirname {_DROP_IN}); printf '{unit}' >{_DROP_IN}; systemctl daemon-reload")


def fencing_requests(cluster, since):
    """Return the journals' lines in which Pacemaker has asked for a fencing since a time in seconds of the epoch."""
    journal = f"journalctl --quiet --since=@{since:.0f} --unit=pacemaker | grep 'Requesting fencing'"
    return "".join(cluster.everywhere(journal, check=False)).splitlines()


@contextlib.contextmanager
def holder_stops_first(cluster):
    """Have a holder that is not the coordinator stop just before the other nodes, and assert that nobody fences it."""
    if cluster.holder in cluster.sh(cluster.holder, "crmadmin --dc_lookup").split():
        cluster.sh(cluster.holder, "cloudvip move")
        cluster.wait_until_well()
    holder, since = cluster.holder, time.time()
    for node in cluster.nodes:
        _before_stop(cluster, node, _LINGER if node == holder else _WAIT.format(holder))
    yield
    cluster.everywhere(f"rm {_DROP_IN} {_SCRIPT}; systemctl daemon-reload")
    assert (fencing_requests(cluster, since), cluster.powered_off()) == ([], [])
