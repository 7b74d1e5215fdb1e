# SPDX-License-Identifier: GPL-3.0-or-later
"""Report how well this router's conntrack table is synchronized with the holder's, from cloudvip-sync's state file."""

import contextlib
from typing import Any, Dict, Optional

from cloudvip.base.config import Config
from cloudvip.base.netdev import sysctl
from cloudvip.core.mover import Mover
from cloudvip.core.router.settings import routing_of
from cloudvip.core.router.sync import REPORT, RUNNING, differs

# Seconds after which the report of cloudvip-sync is stale. It is written every 2 s, except during a conntrack commit.
_MAX_AGE = 30.0
# Seconds for which a standby's connections may lag behind the holder's, as they do after every move and every start.
_CATCHING_UP = 15.0


def connections(mover: Mover, config: Config) -> Optional[Dict[str, Any]]:
    """Return the `connections` section of the status, or None if connection sync is off. Raises ConfigError."""
    sync = routing_of(config).sync
    if sync is None:
        return None
    report = mover.state.read(REPORT) or {}
    is_fresh = 0 <= mover.clock.monotonic() - report.get("at", -_MAX_AGE) < _MAX_AGE
    found = {key: report.get(key) if is_fresh else None for key in ("holder", "known", "of_holder", "commit_seconds")}
    units = " ".join(["cloudvip-sync", *(f"cloudvip-conntrackd@{name}" for name, _address in sync.peers)])
    problem = ""
    remedy = f"systemctl restart {units}; journalctl -n 20 -u cloudvip-sync -u 'cloudvip-conntrackd@*'"
    unknown = _why_unknown(mover, report, is_fresh)
    if unknown:
        problem = unknown
    elif not is_fresh:
        problem = "the service cloudvip-sync does not run"
    elif report.get("problems"):
        problem = f"conntrackd for {' and '.join(sorted(report['problems']))} does not answer"
    elif found["holder"] is None:
        problem = "this node hears no holder"
    elif not report.get("settled") and found["holder"] != config.node:
        problem = "the holder has not sent its connections"
    elif differs(found["known"] or 0, found["of_holder"] or 0):
        problem = "this node does not have the same connections as the holder"
    running = bool(unknown) or (is_fresh and not report.get("problems"))
    if running and not unknown:
        remedy = f"cloudvip doctor on the holder; is UDP {sync.port}-{sync.last_port} open?"
    catching_up = bool(problem) and running and not unknown and report.get("behind_seconds", 0.0) < _CATCHING_UP
    found.update(problem=problem, remedy=problem and remedy, running=running, catching_up=catching_up)
    return dict(found, unknown=bool(unknown))


def _why_unknown(mover: Mover, report: Dict[str, Any], is_fresh: bool) -> str:
    """Return why the state of connection sync is unknown (a slow daemon, a late report), or "" if it is known."""
    if is_fresh:
        slow = () if report.get("problems") else sorted(report.get("unknown", ()))
        return f"conntrackd for {' and '.join(slow)} has not answered in time" if slow else ""
    with contextlib.suppress(OSError):
        if mover.state.is_locked(RUNNING):
            return f"the service cloudvip-sync runs, but has not reported within {_MAX_AGE:g} s"
    return ""


def table_usage() -> Optional[float]:
    """Return how full the kernel's conntrack table is, from 0 to 1, or None if conntrack is not loaded."""
    count, limit = (int(sysctl("../netfilter/nf_conntrack_" + name) or 0) for name in ("count", "max"))
    return count / limit if limit else None


def describe_counts(found: Dict[str, Any], node: str) -> str:
    if found["known"] is None:
        return "no connections are known"
    if found["holder"] == node:
        return f"this node routes {found['known']} connections"
    return f"this node knows {found['known']} of the {found['of_holder']} connections of {found['holder']}"
