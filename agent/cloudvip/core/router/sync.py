# SPDX-License-Identifier: GPL-3.0-or-later
"""The service that drives conntrackd when the holder changes. It watches the claim file, so it never delays a claim.

The holder also sends the standbys a heartbeat with its connection count every two seconds. A standby so knows whose
connections to keep, and notices when it has missed some.
"""

import contextlib
import ctypes
import json
import os
import select
import socket
from typing import Any, Callable, Dict, List, NamedTuple, NoReturn, Optional, Tuple

from cloudvip.base.config import ConfigError
from cloudvip.base.model import LINGER
from cloudvip.base.netdev import NetdevError, sysctl
from cloudvip.base.process import ProcessError, TimedOutError
from cloudvip.core.mover import Mover
from cloudvip.core.router import kernel
from cloudvip.core.router.conntrackd import ConnectionCounts, Conntrackd
from cloudvip.core.router.purge import purge
from cloudvip.core.router.settings import SyncSettings, routing_of
from cloudvip.core.router.watch import repair

# State file with the synchronization status, which `cloudvip status`, `doctor` and the metrics read.
REPORT = "router-sync"
# The lock that the synchronization service holds while it runs.
RUNNING = "router-sync."
# Seconds between rounds.
ROUND = 2.0
# Seconds without a heartbeat after which a peer no longer counts as holder.
SILENCE = 5.0
# Seconds for which conntrackd's counts are reused while they agree with the holder's. Each query starts a process.
_CALM_INTERVAL = 20.0
# Seconds after a claim at which the new holder commits the cached connections. The old holder accepts connections until
# traffic switches over, which may be after the cloud's API has responded.
_COMMITS = (0.0, 1.0, 2.0, 3.0)
# Seconds for which a standby's connection count may differ from the holder's before it requests a full resync.
_RESYNC_DELAY = 6.0
# Seconds between requests for a full resync.
_RESYNC_INTERVAL = 30.0
# Maximum interval at which the holder resends all connections, in seconds.
_REFRESH = 3600
_IN_MOVED_TO = 0x80
_IN_DELETE = 0x200


class Heartbeat(NamedTuple):
    """A holder's last heartbeat and its arrival time. settled: the holder has committed and resent all connections."""

    at: float
    connections: int
    settled: bool


def differs(known: int, connections: int) -> bool:
    """Return whether a standby's connection count differs from the holder's by more than normal churn explains."""
    return abs(known - connections) > max(10, connections // 10)


class Synchronizer:
    """Synchronizes tracked connections on one node, as holder or standby. send: sends a datagram to an address."""

    def __init__(
        self, mover: Mover, sync: SyncSettings, send: Callable[[bytes, str], None], daemon: Callable[[str], Conntrackd]
    ) -> None:
        self._mover = mover
        self._sync = sync
        self._send = send
        self._daemons = {name: daemon(name) for name, _address in sync.peers}
        self._heartbeats: Dict[str, Heartbeat] = {}
        # By peer: the error of its conntrackd instance in this round. A timeout counts as unknown, not as a problem.
        self._problems: Dict[str, str] = {}
        self._unknown: Dict[str, str] = {}
        # During a takeover: each cache's change counter at its last commit, and the times of the remaining commits.
        self._committed: Optional[Dict[str, int]] = None
        self._due: Optional[List[float]] = None
        self._commit_seconds: Optional[float] = (mover.state.read(REPORT) or {}).get("commit_seconds")
        now = mover.clock.monotonic()
        self._next_round = now
        self._resync_at = now + _RESYNC_DELAY
        self._purge_at: Optional[float] = now + 2 * LINGER
        self._sent_at = self._synchronized_at = now
        self._holder: Optional[str] = None
        # By peer from which a full resync was requested: its daemon's change counter in the last round.
        self._resyncs: Dict[str, int] = {}
        # The counts that a round may reuse, the situation in which they were read, and until when they count.
        self._reusable: Tuple[Dict[str, ConnectionCounts], object, float] = ({}, None, now)

    def receive_heartbeat(self, message: bytes, address: str) -> None:
        """Record a holder's heartbeat. Malformed messages and unknown senders are ignored."""
        with contextlib.suppress(ValueError, KeyError, TypeError, OverflowError, RecursionError):
            fields, name = json.loads(message.decode("ascii")), {at: name for name, at in self._sync.peers}[address]
            if name not in self._heartbeats:
                self._next_round = 0.0
            self._heartbeats[name] = Heartbeat(
                self._mover.clock.monotonic(), int(fields["connections"]), fields["settled"] is True
            )

    def step(self) -> float:
        """Run the takeover steps and the periodic round if they are due, and return the seconds until the next call."""
        self._follow_renaming()
        mover = self._mover
        group = self._sync.group
        if not mover.state.has_claim(group):
            self._committed = self._due = None
            if mover.state.read(kernel.SETTLED):
                mover.state.remove(kernel.SETTLED)
                repair(mover)
        else:
            self._purge_at = mover.clock.monotonic() + 2 * LINGER
            if not kernel.is_settled(mover, group):
                self._take_over()
        if mover.clock.monotonic() >= self._next_round:
            self._round()
            self._next_round = mover.clock.monotonic() + ROUND
        due: List[float] = [self._next_round, *(self._due or ())]
        return max(0.0, min(due) - mover.clock.monotonic())

    def _follow_renaming(self) -> None:
        """Look up the group's name again, because a run that renames the group does not restart this service."""
        with contextlib.suppress(ConfigError):
            configured = routing_of(self._mover.config()).sync
            if configured:
                self._sync = self._sync._replace(group=kernel.claimed_name(self._mover, configured.group))

    def _take_over(self) -> None:
        mover = self._mover
        if self._committed is None:
            began = mover.clock.monotonic()
            self._committed = {}
            self._commit(self._committed)
            self._commit_seconds = round(mover.clock.monotonic() - began, 3)
        at = kernel.claimed_at(mover, self._sync.group)
        now = mover.clock.monotonic()
        if at is None:
            self._due = None
            return
        if self._due is None:
            self._due = [now + pause for pause in _COMMITS]
            self._next_round = now
        if now >= self._due[0]:
            self._due = [due for due in self._due if due > now]
            self._commit(self._committed)
        if not self._due:
            for name in self._daemons:
                self._run_on(name, Conntrackd.flush_cache)
            self._send_all()
            mover.state.write(kernel.SETTLED, {"claimed_at": at})
            self._committed = None
            self._due = None
            self._next_round = now
            repair(mover)

    def _commit(self, committed: Dict[str, int]) -> None:
        """Commit each peer's cache that has changed. The most recent holder's cache goes last, so its entries win."""
        counts = self._counts()
        for name in sorted(counts, key=lambda peer: self._heartbeats[peer].at if peer in self._heartbeats else 0.0):
            if counts[name].cached and committed.get(name) != counts[name].changes:
                began = self._mover.clock.monotonic()
                committed[name] = counts[name].changes
                self._run_on(name, Conntrackd.commit)
                took = round((self._mover.clock.monotonic() - began) * 1000)
                self._mover.log.info(f"router: committed {counts[name].cached} connections of {name} in {took} ms")

    def _round(self) -> None:
        mover = self._mover
        group = self._sync.group
        self._problems.clear()
        self._unknown.clear()
        counts = self._recent_counts()
        now = mover.clock.monotonic()
        holders = self._holders()
        report: Dict[str, Any] = {"holder": None, "known": None, "of_holder": None}
        settled = False
        # A change counter that has dropped means that the daemon was restarted and needs a new full resync.
        self._resyncs = {
            n: c.changes for n, c in counts.items() if n in self._resyncs and c.changes >= self._resyncs[n]
        }
        if kernel.claimed_at(mover, group) is not None:
            settled = kernel.is_settled(mover, group)
            for name, address in self._sync.peers:
                message = {
                    "connections": counts[name].own if name in counts else 0,
                    "settled": settled and name in counts,
                }
                self._send(json.dumps(message).encode("ascii"), address)
            own = max((each.own for each in counts.values()), default=None)
            report = {"holder": mover.config().node, "known": own, "of_holder": own}
            if settled:
                self._flush_former_holders(counts, holders)
                self._refresh()
        elif holders and not mover.state.has_claim(group):
            holder = max(holders, key=lambda name: holders[name].at)
            known = counts[holder].cached if holder in counts else None
            report = {"holder": holder, "known": known, "of_holder": holders[holder].connections}
            settled = holders[holder].settled
            if settled:
                self._flush_former_holders(counts, holders)
                self._catch_up(holder, known, holders[holder].connections)
                self._purge()
        is_new, self._holder = report["holder"] not in (None, self._holder), report["holder"] or self._holder
        if is_new or (settled and not differs(report["known"] or 0, report["of_holder"] or 0)):
            self._synchronized_at = now
        report.update(settled=settled, behind_seconds=now - self._synchronized_at, unknown=dict(self._unknown))
        report.update(at=mover.clock.monotonic(), problems=dict(self._problems), commit_seconds=self._commit_seconds)
        mover.state.write(REPORT, report)

    def _holders(self) -> Dict[str, Heartbeat]:
        now = self._mover.clock.monotonic()
        return {name: heartbeat for name, heartbeat in self._heartbeats.items() if now - heartbeat.at < SILENCE}

    def _recent_counts(self) -> Dict[str, ConnectionCounts]:
        """Return the last counts while they agree with the holder's and nothing has changed, or else new ones."""
        mover = self._mover
        holders = self._holders()
        started = [daemon.started_at() for daemon in self._daemons.values()]
        # A holder's count can only change together with the kernel's.
        tracked = sysctl("../netfilter/nf_conntrack_count") if mover.state.has_claim(self._sync.group) else None
        situation = (started, tracked, {name: heartbeat.settled for name, heartbeat in holders.items()})
        counts, before, until = self._reusable
        is_calm = situation == before and all(started) and len(counts) == len(started) and tracked != ""
        agree = is_calm and not any(differs(counts[name].cached, each.connections) for name, each in holders.items())
        if not agree or mover.clock.monotonic() >= until:
            counts = self._counts()
            self._reusable = counts, situation, mover.clock.monotonic() + _CALM_INTERVAL
        return counts

    def _send_all(self) -> None:
        self._sent_at = self._mover.clock.monotonic()
        for name in self._daemons:
            self._run_on(name, Conntrackd.send_all)

    def _refresh(self) -> None:
        """Resend all connections periodically, so that long-lived connections do not expire on the standbys.

        A packet renews a connection's timeout without a conntrack event. conntrackd would consider the connection
        expired, and commit it with a timeout of 60 s.
        """
        timeout = int(sysctl("../netfilter/nf_conntrack_tcp_timeout_established") or 10 * _REFRESH)
        if self._mover.clock.monotonic() - self._sent_at >= min(_REFRESH, timeout / 10):
            self._send_all()

    def _flush_former_holders(self, counts: Dict[str, ConnectionCounts], holders: Dict[str, Heartbeat]) -> None:
        """Flush the stale connections cached from former holders. conntrackd keeps them even if that peer reboots."""
        for name in counts:
            if counts[name].cached and name not in holders:
                self._run_on(name, Conntrackd.flush_cache)

    def _catch_up(self, holder: str, known: Optional[int], connections: int) -> None:
        """Request a full resync from the holder once, and again if the counts keep differing, as after a restart."""
        now = self._mover.clock.monotonic()
        if known is not None and holder not in self._resyncs:
            # Request the first resync here: conntrackd's StartupResync needs 1.4.5, and Enterprise Linux 8 has 1.4.4.
            self._resyncs[holder] = 0
            self._resync_at = now + _RESYNC_DELAY
            self._run_on(holder, Conntrackd.request_resync)
        elif known is None or not differs(known, connections):
            self._resync_at = now + _RESYNC_DELAY
        elif now >= self._resync_at:
            self._resync_at = now + _RESYNC_INTERVAL
            self._mover.log.info(f"router: knows {known} of the {connections} connections of {holder}; asking for all")
            if known > connections:
                self._run_on(holder, Conntrackd.flush_cache)
            self._run_on(holder, Conntrackd.request_resync)

    def _purge(self) -> None:
        mover = self._mover
        if self._purge_at is None or mover.clock.monotonic() < self._purge_at:
            return
        self._purge_at = None
        try:
            kept = routing_of(mover.config()).local_networks(mover.netdev.read())
            count = purge(kept, lambda: mover.state.has_claim(self._sync.group))
        except (NetdevError, OSError) as error:
            mover.log.warning(f"router: the connections that this node has routed cannot be deleted: {error}")
            return
        if count:
            mover.log.info(f"router: deleted {count} connections that this node no longer routes")

    def _counts(self) -> Dict[str, ConnectionCounts]:
        counts = {}
        for name, daemon in self._daemons.items():
            try:
                counts[name] = daemon.counts()
            except TimedOutError as error:
                self._unknown[name] = str(error)
            except ProcessError as error:
                self._problems[name] = str(error)
        return counts

    def _run_on(self, name: str, command: Callable[[Conntrackd], None]) -> None:
        # Any command may change the counts.
        self._reusable = ({}, None, 0.0)
        try:
            command(self._daemons[name])
        except ProcessError as error:
            self._mover.log.warning(f"router: the connections of {name}: {error}")


def serve(mover: Mover, sync: SyncSettings) -> NoReturn:
    """Run the connection synchronization service forever. On OSError or ConfigError, systemd restarts it."""
    channel = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    channel.bind((sync.address, sync.port))
    channel.setblocking(False)
    changes = _changes_in(os.path.dirname(mover.state.path(REPORT)))

    def send(message: bytes, address: str) -> None:
        with contextlib.suppress(OSError):
            channel.sendto(message, (address, sync.port))

    mover.state.lock(RUNNING, wait=True)
    synchronizer = Synchronizer(mover, sync, send, Conntrackd)
    while True:
        ready = select.select([channel.fileno(), changes], [], [], synchronizer.step())[0]
        if changes in ready:
            os.read(changes, 65536)
        with contextlib.suppress(OSError):
            while True:
                message, (address, _port) = channel.recvfrom(512)
                synchronizer.receive_heartbeat(message, address)


def _changes_in(directory: str) -> int:
    """Return an inotify descriptor that signals replaced or deleted files in `directory`. Raises OSError."""
    libc = ctypes.CDLL(None, use_errno=True)
    descriptor: int = libc.inotify_init1(os.O_CLOEXEC)
    if descriptor < 0 or libc.inotify_add_watch(descriptor, os.fsencode(directory), _IN_MOVED_TO | _IN_DELETE) < 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()), directory)
    return descriptor
