# SPDX-License-Identifier: GPL-3.0-or-later
"""The notify consumer: the service that claims each VIP group while keepalived is master of its VRRP instance.

keepalived writes a line into a FIFO whenever an instance changes its state. It does not restart a reader that has died,
and kills its own reader before it reports STOP, so the consumer is a separate service. At its start, the consumer
recovers the state from the markers. A marker is the only address that keepalived itself manages for an instance; it is
on the loopback interface exactly while the instance is master.
"""

import contextlib
import math
import os
import re
import select
import signal
import stat
from functools import partial
from typing import Callable, Dict, List, NamedTuple, NoReturn, Optional, Set, Tuple

from cloudvip.base import crash, systemd
from cloudvip.base.config import ConfigError
from cloudvip.base.netdev import LOOPBACK, Interface
from cloudvip.base.process import leave
from cloudvip.core.mover import Mover
from cloudvip.core.succession import predecessors
from cloudvip.core.withheld import HEARD_PEER
from cloudvip.engines.asking import ask_peers
from cloudvip.engines.keepalived.address import AddressGuard
from cloudvip.engines.keepalived.config import FIFO, KEEPALIVED, election_seconds, router_ids, tolerated_silence
from cloudvip.engines.keepalived.exchange import SILENCE, VrrpHealthExchange
from cloudvip.engines.keepalived.fault import MOVE, WORKER, has_stepped_down, is_requested, set_fault
from cloudvip.engines.keepalived.repair import repair
from cloudvip.engines.keepalived.states import corrupt_states, has_instance, instances, last_state, record_state
from cloudvip.engines.keepalived.worker import VrrpWorker, held_until

PROGRAM = "/usr/sbin/cloudvip"
_MARKER = "192.0.2.{}"
_LINE = re.compile(rb'INSTANCE "([^"]+)" ([A-Z_]+) -?\d+\Z')
_MASTER = "MASTER"
_CONTESTED = "MASTER_RX_LOWER_PRI"
_FAULT = "FAULT"
# Suffix of the instance with which a holder advertises a group's old virtual router ID during a run. It has no worker.
_FORMER = ".former"
_NOT_MASTER = ("BACKUP", _FAULT, "STOP", "DELETED")
# The part of the stall limit for which the FIFO may be without a writer, as during a reload, before keepalived counts
# as dead. The rest is left for the release, before a peer takes over.
_GRACE = 2 / 3
# Seconds after keepalived's start until its marker addresses can be trusted. A killed keepalived leaves stale ones.
_STALE_MARKER_SECONDS = 3.0
_WATCHDOG_EVERY = 1.0
_REPAIR_EVERY = 5.0
_STALL_LIMIT = 0.45
_ABSENT_PAUSE = 0.1


class VrrpEvent(NamedTuple):
    """A VRRP instance's latest state from the FIFO. contested: a second master with a lower priority was seen."""

    instance: str
    vrrp_state: str
    contested: bool


def latest_events(lines: List[bytes]) -> List[VrrpEvent]:
    """Parse lines from keepalived's FIFO, and return the latest event of each VRRP instance."""
    events: Dict[str, VrrpEvent] = {}
    for line in lines:
        found = _LINE.match(line)
        if not found:
            continue
        instance = found.group(1).decode("utf-8", "replace")
        vrrp_state = found.group(2).decode("ascii")
        if instance.endswith(_FORMER):
            continue
        if vrrp_state == _CONTESTED:
            before = events.get(instance, VrrpEvent(instance, "", False))
            events[instance] = before._replace(contested=True)
        elif vrrp_state == _MASTER or vrrp_state in _NOT_MASTER:
            events[instance] = VrrpEvent(instance, vrrp_state, False)
    return list(events.values())


class Consumer:
    """Reads the FIFO, and promotes or demotes the worker of each group."""

    def __init__(
        self,
        mover: Mover,
        fifo: str = FIFO,
        make_worker: Callable[[Mover, str], VrrpWorker] = VrrpWorker,
        keepalived: str = KEEPALIVED,
    ) -> None:
        self._mover = mover
        self._keepalived = keepalived
        mover.stall_limit = _STALL_LIMIT
        mover.ask_peers = partial(ask_peers, mover, VrrpHealthExchange)
        self._fifo = fifo
        self._make_worker = make_worker
        self._workers: Dict[str, VrrpWorker] = {}
        self._descriptor = -1
        self._rest = b""
        self._present = False
        # _vanished: when the FIFO lost its last writer. _markers_trusted_at: when stale markers are gone.
        self._vanished: Optional[float] = None
        self._markers_trusted_at: Optional[float] = None
        # The time at which keepalived started; far in the past if it was running before this process.
        self._began = -math.inf
        self._next_repair = 0.0
        # By peer: when its last health message has arrived.
        self._heard_at: Dict[str, float] = {}
        self._backup_since = {n: -math.inf for n in instances(mover.state) if last_state(mover.state, n) == "BACKUP"}
        self._held_until = held_until(mover)

    def run(self) -> NoReturn:
        """Run the consumer's main loop until the process ends. Raises OSError, NetdevError and ConfigError."""
        self.open()
        crash.start_thread(AddressGuard(self._mover, self._check_links).run, lambda _: leave(1))
        crash.start_thread(self._confirm_life, lambda _: leave(1))
        # On SIGHUP, execute the newly installed version of the program, which redoes any interrupted work.
        signal.signal(signal.SIGHUP, lambda *_: os.execv(PROGRAM, [PROGRAM, "vrrp"]))
        systemd.notify("READY=1")
        poll = select.poll()
        poll.register(self._descriptor, select.POLLIN)
        while True:
            # Poll only while keepalived has the FIFO open. Without a writer, poll() returns at once and the loop spins.
            if self._present:
                poll.poll(_WATCHDOG_EVERY * 1000)
            else:
                self._mover.clock.sleep(_ABSENT_PAUSE)
            self.step()
            self._repair_if_due()
            systemd.notify("WATCHDOG=1")

    def _confirm_life(self) -> NoReturn:
        while True:
            try:
                with contextlib.closing(VrrpHealthExchange(self._mover, self._mover.config())) as exchange:
                    self._notice_returns(exchange.confirm_life())
            except (ConfigError, OSError):
                self._mover.clock.sleep(_REPAIR_EVERY)

    def _notice_returns(self, heard: Set[str]) -> None:
        """Check the cloud when a split may have ended. Its other master may have died, and then sends no advert."""
        now = self._mover.clock.monotonic()
        is_back = any(now - self._heard_at.get(name, now) > SILENCE for name in heard)
        self._heard_at.update(dict.fromkeys(heard, now))
        if is_back:
            for worker in list(self._workers.values()):
                worker.contest(has_seen_rival=False)

    def _check_links(self, interfaces: List[Interface]) -> None:
        for worker in list(self._workers.values()):
            worker.check_links(interfaces)

    def _repair_if_due(self) -> None:
        """Run the periodic repairs, every _REPAIR_EVERY seconds while keepalived runs.

        End expired FAULT requests, create missing track files, and rewrite corrupt state files. Then reload keepalived
        if it has lost its socket or an interface was renamed, because it would never take over.
        """
        now = self._mover.clock.monotonic()
        if self._present and now >= self._next_repair:
            self._next_repair = now + _REPAIR_EVERY
            with contextlib.suppress(ConfigError, OSError):
                for name in self._mover.config().vrrp:
                    # A new group gets its track file now, because /run may be full when the file is needed.
                    if has_stepped_down(self._mover, name) is not False:
                        set_fault(self._mover, name)
            for name in corrupt_states(self._mover.state):
                record_state(self._mover.state, name, _MASTER if self._is_master(name) else "BACKUP")
            # A keepalived that is starting may have no socket yet.
            if now >= self._began + self._election_seconds():
                repair(self._mover)

    def open(self) -> None:
        """Open the FIFO, discard its old lines, and recover the instances' states from the marker addresses."""
        try:
            os.mkfifo(self._fifo, 0o600)
        except FileExistsError:
            if not stat.S_ISFIFO(os.stat(self._fifo).st_mode):
                raise
        self._descriptor = os.open(self._fifo, os.O_RDONLY | os.O_NONBLOCK)
        self._present = bool(self._read()[1])
        # Reset the weights: a consumer that died while stepping down has left its instance in FAULT.
        for name in self._mover.config().vrrp:
            with contextlib.suppress(OSError):
                set_fault(self._mover, name, WORKER)
        self._resume()

    def step(self) -> None:
        """Handle the new lines of the FIFO, and notice when keepalived starts or stops."""
        lines, present = self._read()
        for event in latest_events(lines):
            self._handle(event)
        now = self._mover.clock.monotonic()
        # A reload may close the FIFO too briefly to be noticed, but a run announces each one with a handover.
        before, self._held_until = self._held_until, held_until(self._mover)
        if self._held_until != before and self._present and self._markers_trusted_at is None:
            self._follow_reload()
            self._markers_trusted_at = now + _STALE_MARKER_SECONDS
        if present:
            self._note_presence(now)
        elif self._present:
            self._note_absence(now)
        if self._markers_trusted_at is not None and now >= self._markers_trusted_at:
            self._markers_trusted_at = None
            self._follow_reload()

    def _note_presence(self, now: float) -> None:
        """Record that keepalived has the FIFO open, and whether it has just started or reloaded."""
        has_started = not self._present
        if has_started or self._vanished is not None:
            self._markers_trusted_at = now + _STALE_MARKER_SECONDS
        absent_for = now - (self._vanished or now)
        # With a slow profile, a whole restart fits into the grace period.
        if has_started or absent_for > _STALL_LIMIT:
            self._began = now
        self._present = True
        self._vanished = None

    def _note_absence(self, now: float) -> None:
        """Record that keepalived has closed the FIFO, and demote all groups once the grace period is over."""
        if self._vanished is None:
            self._vanished = now
        if now - self._vanished < _GRACE * self._mover.stall_limit:
            self._mover.clock.sleep(_ABSENT_PAUSE)
            return
        self._present = False
        self._mover.log.warning("vrrp: keepalived does not run")
        for name in {*self._workers, *self._mover.state.claimed_groups()}:
            self._demote(name)

    def _read(self) -> Tuple[List[bytes], bool]:
        """Return the FIFO's new complete lines, and whether keepalived has the FIFO open for writing."""
        data = b""
        present = True
        while True:
            try:
                read = os.read(self._descriptor, 65536)
            except BlockingIOError:
                break
            if not read:
                present = False
                break
            data += read
        *lines, self._rest = (self._rest + data).split(b"\n")
        return lines, present

    def _handle(self, event: VrrpEvent) -> None:
        if event.vrrp_state:
            self._mover.log.decision("vrrp", event.instance, event.vrrp_state.lower())
        now = self._mover.clock.monotonic()
        # Only a master's adverts keep a node a backup for longer than an election.
        if event.vrrp_state and now > self._backup_since.pop(event.instance, now) + self._election_seconds():
            with contextlib.suppress(OSError):
                self._mover.state.update(HEARD_PEER, {"heard": True})
        if event.vrrp_state == "BACKUP":
            self._backup_since[event.instance] = now
        if event.vrrp_state == _MASTER:
            self.worker(event.instance).promote(alone=now < self._began + self._election_seconds())
        elif event.vrrp_state:
            # A FAULT that cloudvip did not cause means a failed health check or heartbeat, so the release is unplanned.
            self._demote(
                event.instance, event.vrrp_state != _FAULT or bool(has_stepped_down(self._mover, event.instance))
            )
        if event.vrrp_state:
            record_state(self._mover.state, event.instance, event.vrrp_state)
        if event.contested:
            self.worker(event.instance).contest()

    def _election_seconds(self) -> float:
        try:
            return election_seconds(self._keepalived)
        except OSError:
            return 0.0

    def _routers(self) -> Dict[str, int]:
        """Return each group's virtual router ID. A run writes config.json long before keepalived.conf."""
        routers = router_ids(self._keepalived) or self._mover.config().vrrp
        return {name: number for name, number in routers.items() if not name.endswith(_FORMER)}

    def _follow_reload(self) -> None:
        """Update the groups and their recorded states: keepalived reports no event for a renamed instance."""
        self._resume()
        state = self._mover.state
        routers = self._routers()
        gone = [name for name in instances(state) if name not in routers]
        if gone and self._present:
            for name in routers:
                if not has_instance(state, name):
                    record_state(state, name, _MASTER if self._is_master(name) else "BACKUP")
        for name in gone:
            record_state(state, name, "DELETED")

    def _is_master(self, name: str) -> bool:
        return name in self._workers and self._workers[name].schedule.master

    def _resume(self) -> None:
        """Promote or demote the groups by keepalived's marker addresses, when the FIFO has reported no state."""
        # This runs after each start and reload of keepalived, which may have changed the timers.
        with contextlib.suppress(OSError):
            self._mover.stall_limit = max(_STALL_LIMIT, tolerated_silence(self._keepalived))
        interfaces = self._mover.netdev.read()
        own = {address for i in interfaces if i.name == LOOPBACK for address in i.addresses}
        config = self._mover.config()
        # A VIP that lingers on the loopback interface must not be mistaken for a marker address.
        own -= {vip.address for group in config.groups.values() for vip in group.vips}
        state = self._mover.state
        routers = self._routers()
        known = {_MARKER.format(number) for number in routers.values()}
        # An unknown marker means that keepalived has not yet reloaded the new configuration. Until then its instances
        # cannot be mapped to groups, so nothing is released.
        has_unknown_marker = self._present and any(a.startswith(_MARKER.format("")) and a not in known for a in own)
        found = []
        for name in {*routers, *self._workers, *state.claimed_groups()}:
            master = self._is_master(name)
            if self._present and name in routers and _MARKER.format(routers[name]) in own:
                if not master:
                    found.append(name)
            # Do not demote a master whose marker address was deleted. keepalived reports a real demotion in the FIFO.
            elif (master or state.has_claim(name)) and not has_unknown_marker and not (master and name in routers):
                # A run adopts a new group before keepalived has its instance. Until then, the former group serves it.
                is_awaited = self._present and not has_instance(state, name) and predecessors(config, state, name)
                if not is_awaited:
                    self._demote(name, planned=False)
        # Promote last: the release of a former group would cancel a running claim of its successor.
        for name in found:
            self._mover.log.decision("vrrp", name, "master", note="found")
            self.worker(name).promote(resumed=True)

    def _demote(self, name: str, planned: bool = True) -> None:
        # A handover bridges an election that this node is to win. In a move, another node takes the VIPs at once.
        is_move = is_requested(self._mover, name, MOVE)
        delay = 0.0 if is_move else held_until(self._mover) - self._mover.clock.uptime()
        self.worker(name).demote(delay, planned=planned)

    def worker(self, name: str) -> VrrpWorker:
        if name not in self._workers:
            self._workers[name] = self._make_worker(self._mover, name)
            self._workers[name].start()
        return self._workers[name]
