# SPDX-License-Identifier: GPL-3.0-or-later
"""The service that restores routes removed by a network manager, and the nftables table after `nft flush ruleset`."""

import contextlib
import os
import signal
import sys
from typing import NoReturn, Tuple

from cloudvip.base import nftables, process, systemd
from cloudvip.base.clock import Deadline
from cloudvip.base.config import ConfigError
from cloudvip.base.netdev import NetdevError, name_of, sysctl
from cloudvip.base.netlink import WITH_POLICIES, NetlinkWatcher
from cloudvip.core.event_filter import filter_events
from cloudvip.core.mover import Mover
from cloudvip.core.router import ipsec, kernel, migrations, rules
from cloudvip.core.router.purge import purge_untranslated
from cloudvip.core.router.settings import routing_of

# Seconds: the minimum interval between repairs. Netlink events come in bursts.
_PAUSE = 0.5
# Seconds between polls for the changes that cause no event.
_POLL = 5.0
# Seconds between repairs if nothing seems to have changed.
_SAFETY_NET = 120.0
_ERRORS = (ConfigError, NetdevError, process.ProcessError, OSError)


def repair(mover: Mover, only_table: bool = False) -> str:
    """Correct any drift of the router's kernel state, and log the changes. Return the error; empty on success."""
    try:
        done = kernel.apply(mover, only_table)
    except _ERRORS as error:
        return str(error)
    if done:
        mover.log.info(f"router: {'; '.join(done[:3])}" + (f"; and {len(done) - 3} more" if done[3:] else ""))
    return ""


def watch(mover: Mover) -> NoReturn:
    """Run the service that keeps the router's routes and nftables table in place, until SIGTERM.

    It repairs them after each change, and every few seconds while a repair or the subscription fails.
    """
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
    changes = NetlinkWatcher(WITH_POLICIES)
    if changes.problem:
        mover.log.warning(f"router: {changes.problem}; checking every {_POLL:g} s instead")
    inputs = _inputs(mover)
    problem = repair(mover)
    systemd.notify("READY=1")
    logged = ""
    dropped = 0
    is_due = True
    safety_net = Deadline(mover.clock, _SAFETY_NET)
    while True:
        try:
            if is_due:
                filter_events(changes, mover.config())
            if is_due or mover.state.claimed_groups() or mover.lingering.groups():
                dropped = _purge_after_drops(mover, dropped)
        except _ERRORS as error:
            problem = problem or str(error)
        if problem and problem != logged:
            mover.log.warning(f"router: {problem}")
        logged = problem
        mover.clock.sleep(_PAUSE)
        has_event = changes.wait(_POLL)
        before, inputs = inputs, _inputs(mover)
        is_due = bool(has_event or inputs != before or problem or changes.problem) or safety_net.remaining() <= 0
        if is_due:
            # In maintenance, leave manual changes alone. Restore only the nftables table, because it isolates the
            # customers.
            problem = repair(mover, only_table=bool(mover.maintenance.in_force()))
            safety_net = Deadline(mover.clock, _SAFETY_NET)


def _modified_at(path: str) -> int:
    with contextlib.suppress(OSError):
        return os.stat(path).st_mtime_ns
    return 0


def _inputs(mover: Mover) -> Tuple[object, ...]:
    """Return what a repair depends on, and what can change without a netlink event. This starts no process."""
    state = mover.state
    try:
        return (
            _modified_at(mover.config_file),
            mover.maintenance.in_force(),
            [kernel.claimed_at(mover, group) for group in state.claimed_groups()],
            state.read(kernel.SETTLED),
            sysctl("../netfilter/nf_conntrack_max"),
            migrations.is_service_running(state),
        )
    except OSError as error:
        return (error,)


def _purge_after_drops(mover: Mover, before: int) -> int:
    """Delete the conntrack entries without SNAT if the `untranslated` chain has dropped packets since the last call.

    Return the chain's drop counter, which the next call gets as `before`.
    """
    routing = routing_of(mover.config())
    if not routing.translated:
        return 0
    _family, table = rules.TABLE.split()
    dropped = nftables.counted_packets(table, "untranslated")
    if dropped not in (0, before):
        interfaces = mover.netdev.read()
        names = {name_of(interfaces, vip) for vip in routing.translated}
        count = purge_untranslated(routing.local_networks(interfaces), names, ipsec.read(mover.netdev))
        if count:
            mover.log.info(f"router: deleted {count} connections that had begun without SNAT")
    return dropped
