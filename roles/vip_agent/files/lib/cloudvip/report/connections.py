# SPDX-License-Identifier: GPL-3.0-or-later
"""How many of the holder's connections this node knows, as the service cloudvip-sync has noted it."""

import contextlib
from typing import Any, Dict, Optional

from cloudvip.base.config import Config
from cloudvip.base.netdev import sysctl
from cloudvip.core.mover import Mover
from cloudvip.core.router.settings import routing_of
from cloudvip.core.router.sync import REPORT, RUNNING, differs

# Seconds. The service notes it every two, but not while it commits.
_OLDEST = 30.0
# For so long a standby may be behind the holder, as it is after each move and each start.
_CATCHING_UP = 15.0


def connections(mover: Mover, config: Config) -> Optional[Dict[str, Any]]:
    """The part `connections` of the status; None if the nodes share none. Raises ConfigError."""
    sync = routing_of(config).sync
    if sync is None:
        return None
    noted = mover.state.read(REPORT) or {}
    is_fresh = 0 <= mover.clock.monotonic() - noted.get("at", -_OLDEST) < _OLDEST
    found = {key: noted.get(key) if is_fresh else None for key in ("holder", "known", "of_holder", "commit_seconds")}
    units = " ".join(["cloudvip-sync", *(f"cloudvip-conntrackd@{name}" for name, _address in sync.peers)])
    problem, remedy = "", f"systemctl restart {units}; journalctl -n 20 -u cloudvip-sync -u 'cloudvip-conntrackd@*'"
    unknown = _why_unknown(mover, noted, is_fresh)
    if unknown:
        problem = unknown
    elif not is_fresh:
        problem = "the service cloudvip-sync does not run"
    elif noted.get("problems"):
        problem = f"conntrackd for {' and '.join(sorted(noted['problems']))} does not answer"
    elif found["holder"] is None:
        problem = "this node hears no holder"
    elif not noted.get("settled") and found["holder"] != config.node:
        problem = "the holder has not sent its connections"
    elif differs(found["known"] or 0, found["of_holder"] or 0):
        problem = "this node does not have the same connections as the holder"
    running = bool(unknown) or (is_fresh and not noted.get("problems"))
    if running and not unknown:
        remedy = f"cloudvip doctor on the holder; is UDP {sync.port}-{sync.last_port} open?"
    catching_up = bool(problem) and running and not unknown and noted.get("behind_seconds", 0.0) < _CATCHING_UP
    found.update(problem=problem, remedy=problem and remedy, running=running, catching_up=catching_up)
    return dict(found, unknown=bool(unknown))


def _why_unknown(mover: Mover, noted: Dict[str, Any], is_fresh: bool) -> str:
    """Why the state of the connections is unknown although nothing is known to have failed; else empty."""
    if is_fresh:
        slow = () if noted.get("problems") else sorted(noted.get("unknown", ()))
        return f"conntrackd for {' and '.join(slow)} has not answered in time" if slow else ""
    with contextlib.suppress(OSError):
        if mover.state.is_locked(RUNNING):
            return f"the service cloudvip-sync runs, but has not reported within {_OLDEST:g} s"
    return ""


def table_usage() -> Optional[float]:
    """How full the kernel's table of connections is, from 0 to 1; None if it has none."""
    count, limit = (int(sysctl("../netfilter/nf_conntrack_" + name) or 0) for name in ("count", "max"))
    return count / limit if limit else None


def in_words(found: Dict[str, Any], node: str) -> str:
    """The numbers of connections(), if there are any."""
    if found["known"] is None:
        return "no connections are known"
    if found["holder"] == node:
        return f"this node routes {found['known']} connections"
    return f"this node knows {found['known']} of the {found['of_holder']} connections of {found['holder']}"
