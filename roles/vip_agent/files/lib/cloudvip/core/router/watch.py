# SPDX-License-Identifier: GPL-3.0-or-later
"""The service that puts back the routes which a network manager removes, and the table which `flush ruleset` does."""

import re
from typing import NoReturn, Optional

from cloudvip.base import process, systemd
from cloudvip.base.config import ConfigError
from cloudvip.base.netdev import NetdevError, name_of
from cloudvip.base.netlink import Changes
from cloudvip.core.mover import Mover
from cloudvip.core.router import kernel, rules
from cloudvip.core.router.copy import Copy
from cloudvip.core.router.purge import purge_untranslated
from cloudvip.core.router.settings import routing_of

# Seconds. Changes come in bursts, and never end on a node with a routing daemon. It also looks without any news.
_PAUSE, _LONGEST = 0.5, 5.0
_ERRORS = (ConfigError, NetdevError, process.ProcessError, OSError)


def repair(mover: Mover, copy: Optional[Copy] = None) -> str:
    """Change what differs, and log it. Returns what went wrong."""
    try:
        done = kernel.apply(mover, copy)
    except _ERRORS as error:
        return str(error)
    if done:
        mover.log.info(f"router: {'; '.join(done[:3])}" + (f"; and {len(done) - 3} more" if done[3:] else ""))
    return ""


def watch(mover: Mover) -> NoReturn:
    """Repair whenever the kernel tells of a change."""
    changes, copy = Changes(), Copy(mover.state)
    problem = repair(mover, copy)
    systemd.notify("READY=1")
    told, dropped = "", 0
    while True:
        try:
            dropped = _restart_untranslated(mover, dropped)
        except _ERRORS as error:
            problem = problem or str(error)
        if problem and problem != told:
            mover.log.warning(f"router: {problem}")
        told = problem
        mover.clock.sleep(_PAUSE)
        changes.wait(_LONGEST)
        problem = repair(mover, copy)


def _restart_untranslated(mover: Mover, before: int) -> int:
    """Have the kernel forget the flows that lack their SNAT, if the table has dropped more of their packets.

    Returns how many it has dropped by now.
    """
    routing = routing_of(mover.config())
    if not routing.translated:
        return 0
    listed = process.run(["nft", "list", "chain", *rules.TABLE.split(), "untranslated"])
    dropped = sum(map(int, re.findall(rb"counter packets (\d+)", listed)))
    if dropped not in (0, before):
        interfaces = mover.netdev.read()
        names = {name_of(interfaces, vip) for vip in routing.translated}
        count = purge_untranslated(routing.local_networks(interfaces), names)
        if count:
            mover.log.info(f"router: deleted {count} connections that had begun without SNAT")
    return dropped
