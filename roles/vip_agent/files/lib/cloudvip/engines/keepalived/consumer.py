# SPDX-License-Identifier: GPL-3.0-or-later
"""The notify consumer: keeps each VIP group where keepalived says its VRRP instance is master.

keepalived writes a line into a FIFO whenever an instance changes its state. It does not start a reader again that has
died, and ends its own before it says that it stops; so this is a service of its own, and starts without any state. What
it then goes by is a marker, the one address that keepalived itself has for an instance: it is on the loopback interface
exactly while the instance is master.
"""

import contextlib
import os
import re
import select
import signal
import stat
from typing import Callable, Dict, List, NamedTuple, NoReturn, Optional, Tuple

from cloudvip.base import crash, systemd
from cloudvip.base.model import HOLD_DOWN
from cloudvip.base.netdev import LOOPBACK
from cloudvip.base.process import leave
from cloudvip.core.mover import Mover
from cloudvip.engines.keepalived.address import AddressGuard
from cloudvip.engines.keepalived.config import KEEPALIVED, election_seconds
from cloudvip.engines.keepalived.repair import repair
from cloudvip.engines.keepalived.worker import NEUTRAL, WEIGHT, VrrpWorker, has_stepped_down, held_until

FIFO = "/run/cloudvip/vrrp.fifo"
PROGRAM = "/usr/sbin/cloudvip"
_MARKER = "192.0.2.{}"
_LINE = re.compile(rb'INSTANCE "([^"]+)" ([A-Z_]+) -?\d+\Z')
_MASTER, _CONTESTED = "MASTER", "MASTER_RX_LOWER_PRI"
_FAULT = "FAULT"
_NOT_MASTER = ("BACKUP", _FAULT, "STOP", "DELETED")
# Seconds. A reload closes the FIFO for milliseconds; whoever takes over from a dead keepalived needs half a second.
_GRACE = 0.3
# A keepalived that was killed leaves its markers behind; a new one has removed them when it has been there so long.
_FRESH = 3.0
_WATCHDOG_EVERY = 1.0
_REPAIR_EVERY = 5.0
_STALL_LIMIT = 0.45
_ABSENT_PAUSE = 0.1


class Event(NamedTuple):
    """What has become of an instance: the last state of those that came together, and whether it was contested."""

    instance: str
    vrrp_state: str
    contested: bool


def latest_events(lines: List[bytes]) -> List[Event]:
    """The events in some lines of the FIFO. Of those of one instance only the last one counts."""
    events: Dict[str, Event] = {}
    for line in lines:
        found = _LINE.match(line)
        if not found:
            continue
        instance, vrrp_state = found.group(1).decode("utf-8", "replace"), found.group(2).decode("ascii")
        if vrrp_state == _CONTESTED:
            before = events.get(instance, Event(instance, "", False))
            events[instance] = before._replace(contested=True)
        elif vrrp_state == _MASTER or vrrp_state in _NOT_MASTER:
            events[instance] = Event(instance, vrrp_state, False)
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
        self._fifo = fifo
        self._make_worker = make_worker
        self._workers: Dict[str, VrrpWorker] = {}
        self._descriptor = -1
        self._rest = b""
        self._present = False
        # Since when nobody has had the FIFO open for writing, and from when on the markers can be trusted again.
        self._vanished: Optional[float] = None
        self._fresh: Optional[float] = None
        # When keepalived has started; unknown if it was there first.
        self._began = -HOLD_DOWN
        self._next_repair = 0.0

    def run(self) -> NoReturn:
        """Go on until the process ends. Raises OSError, NetdevError and ConfigError."""
        self.open()
        crash.start_thread(AddressGuard(self._mover).run, lambda _: leave(1))
        # A new version of the program takes over in mid-work: what was begun is begun again.
        signal.signal(signal.SIGHUP, lambda *_: os.execv(PROGRAM, [PROGRAM, "vrrp"]))
        systemd.notify("READY=1")
        poll = select.poll()
        poll.register(self._descriptor, select.POLLIN)
        while True:
            # Without a writer it would return at once, for ever.
            if self._present:
                poll.poll(_WATCHDOG_EVERY * 1000)
            else:
                self._mover.clock.sleep(_ABSENT_PAUSE)
            self.step()
            self._repair_if_due()
            systemd.notify("WATCHDOG=1")

    def _repair_if_due(self) -> None:
        now = self._mover.clock.monotonic()
        if self._present and now >= self._next_repair:
            self._next_repair = now + _REPAIR_EVERY
            # A keepalived that is starting may have no socket yet.
            if now >= self._began + self._election_seconds():
                repair(self._mover)

    def open(self) -> None:
        """Open the FIFO and look who is master. What was written before says less than the markers, and is dropped."""
        try:
            os.mkfifo(self._fifo, 0o600)
        except FileExistsError:
            if not stat.S_ISFIFO(os.stat(self._fifo).st_mode):
                raise
        self._descriptor = os.open(self._fifo, os.O_RDONLY | os.O_NONBLOCK)
        self._present = bool(self._read()[1])
        # One that ended in the midst of a step down has left the fault behind.
        for name in self._mover.config().vrrp:
            with contextlib.suppress(OSError):
                self._mover.state.write(WEIGHT + name, NEUTRAL)
        self._resume()

    def step(self) -> None:
        """Handle the new lines of the FIFO, and notice when keepalived starts or stops."""
        lines, present = self._read()
        for event in latest_events(lines):
            self._handle(event)
        now = self._mover.clock.monotonic()
        if present:
            # A reload too: an instance that has got another name under the same id is not announced.
            if not self._present or self._vanished is not None:
                self._fresh = now + _FRESH
            if not self._present:
                self._began = now
            self._present, self._vanished = True, None
        elif self._present:
            self._vanished = now if self._vanished is None else self._vanished
            if now - self._vanished >= _GRACE:
                self._present = False
                self._mover.log.warning("vrrp: keepalived does not run")
                for name in {*self._workers, *self._mover.state.claimed_groups()}:
                    self._demote(name)
            else:
                self._mover.clock.sleep(_ABSENT_PAUSE)
        if self._fresh is not None and now >= self._fresh:
            self._fresh = None
            self._resume()

    def _read(self) -> Tuple[List[bytes], bool]:
        """The lines that have come, and whether anybody has the FIFO open for writing."""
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

    def _handle(self, event: Event) -> None:
        if event.vrrp_state:
            self._mover.log.decision("vrrp", event.instance, event.vrrp_state.lower())
        if event.vrrp_state == _MASTER:
            self.worker(event.instance).promote(
                alone=self._mover.clock.monotonic() < self._began + self._election_seconds()
            )
        elif event.vrrp_state:
            # Any other FAULT means that a health check fails or an interface is down.
            self._demote(event.instance, event.vrrp_state != _FAULT or has_stepped_down(self._mover, event.instance))
        if event.vrrp_state:
            # For `cloudvip status`: whether keepalived would have this node take over.
            with contextlib.suppress(OSError):
                self._mover.state.write("vrrp-" + event.instance, {"word": event.vrrp_state})
        if event.contested:
            self.worker(event.instance).contest()

    def _election_seconds(self) -> float:
        try:
            return election_seconds(self._keepalived)
        except OSError:
            return 0.0

    def _resume(self) -> None:
        """Follow the markers: at the start, and when keepalived is back without having reported a state."""
        interfaces = self._mover.netdev.read()
        own = {address for i in interfaces if i.name == LOOPBACK for address in i.addresses}
        config = self._mover.config()
        # A VIP that lingers may look like a marker.
        own -= {vip.address for group in config.groups.values() for vip in group.vips}
        routers = config.vrrp
        known = {_MARKER.format(number) for number in routers.values()}
        # keepalived has a master that the configuration does not know: it is yet to be told of the new one. What it
        # calls the groups is not known until then, and nothing is let go.
        ahead = self._present and any(a.startswith(_MARKER.format("")) and a not in known for a in own)
        for name in {*routers, *self._mover.state.claimed_groups()}:
            master = name in self._workers and self._workers[name].schedule.master
            if self._present and name in routers and _MARKER.format(routers[name]) in own:
                if not master:
                    self._mover.log.decision("vrrp", name, "master", note="found")
                    self.worker(name).promote(resumed=True)
            # A master whose marker somebody has taken away stays master; keepalived says when it is not any more.
            elif self._mover.state.has_claim(name) and not ahead and not (master and name in routers):
                self._demote(name, is_well=False)

    def _demote(self, name: str, is_well: bool = True) -> None:
        self.worker(name).demote(held_until(self._mover) - self._mover.clock.uptime(), planned=is_well)

    def worker(self, name: str) -> VrrpWorker:
        """The worker of a group."""
        if name not in self._workers:
            self._workers[name] = self._make_worker(self._mover, name)
            self._workers[name].start()
        return self._workers[name]
