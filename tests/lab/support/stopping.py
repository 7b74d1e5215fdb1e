# SPDX-License-Identifier: GPL-3.0-or-later
"""Force the worst order in which the nodes' Pacemaker can stop."""

import contextlib
import time

_DROP_IN = "/run/systemd/system/pacemaker.service.d/late.conf"
# A node whose Pacemaker has stopped is online and pending while its corosync runs.
_RUNS = 'crm_mon -1 --output-as=xml | grep -q "name=.{holder}. .*online=.true.*pending=.false"'
# systemd runs ExecStop before it signals Pacemaker.
_STOP_LATE = """mkdir -p $(dirname {drop_in}); cat >{drop_in} <<'END'
[Service]
ExecStop=/bin/sh -c 'while {runs}; do sleep 0.2; done'
END
systemctl daemon-reload"""


def fencing_requests(cluster, since):
    """Return the journals' lines in which Pacemaker has asked for a fencing since a time in seconds of the epoch."""
    journal = f"journalctl --quiet --since=@{since:.0f} --unit=pacemaker | grep 'Requesting fencing'"
    return "".join(cluster.everywhere(journal, check=False)).splitlines()


@contextlib.contextmanager
def holder_stops_first(cluster):
    """Have a holder that is not the coordinator stop before the other nodes, and assert that nobody fences it."""
    if cluster.holder in cluster.sh(cluster.holder, "crmadmin --dc_lookup").split():
        cluster.sh(cluster.holder, "cloudvip move")
        cluster.wait_until_well()
    for node in cluster.standbys:
        cluster.sh(node, _STOP_LATE.format(drop_in=_DROP_IN, runs=_RUNS.format(holder=cluster.holder)))
    since = time.time()
    yield
    cluster.everywhere(f"rm -f {_DROP_IN}; systemctl daemon-reload")
    assert (fencing_requests(cluster, since), cluster.powered_off()) == ([], [])
