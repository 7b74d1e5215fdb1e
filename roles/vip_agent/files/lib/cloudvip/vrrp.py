# SPDX-License-Identifier: GPL-3.0-or-later
"""The notify consumer: keeps each VIP group where keepalived says its VRRP instance is master.

keepalived writes a line into a FIFO whenever an instance changes its state. It does not start a reader again that has
died, and ends its own before it says that it stops; so this is a service of its own, and starts knowing nothing. What
it then goes by is a marker, the one address that keepalived itself has for an instance: it is on the loopback interface
exactly while the instance is master.
"""

import contextlib
import os
import re
import select
import signal
import socket
import stat
import threading
from typing import Callable, Dict, List, NamedTuple, NoReturn, Optional, Set, Tuple

from cloudvip import hearing
from cloudvip.clock import Deadline
from cloudvip.config import ConfigError
from cloudvip.events import remember_trouble
from cloudvip.following import Follower
from cloudvip.keeping import Keeping, Task
from cloudvip.model import TRUCE, Outcome, Truth
from cloudvip.mover import Mover
from cloudvip.netdev import find
from cloudvip.process import leave

FIFO = "/run/cloudvip/vrrp.fifo"
KEEPALIVED = "/etc/keepalived/keepalived.conf"
INTERFACES = "/run/cloudvip/interfaces.conf"
PROGRAM = "/usr/sbin/cloudvip"
_LOOPBACK = "lo"
_MARKER = "192.0.2.{}"
_HANDOVER = "handover"
# What keepalived listens for, before it becomes master for want of a word: its settings in its configuration.
_DELAY = re.compile(r"vrrp_startup_delay ([\d.]+)")
_INTERVAL = re.compile(r"advert_int ([\d.]+)(?:\s+down_timer_adverts (\d+))?")
# And a bit more, as it may be late.
_LATE = 1.0
# A holder that stops answers until it has let go: so often at most, when it is asked twice a second.
_LETTING_GO = 4
# So often nobody may answer in a row where somebody did, and the seconds between: a takeover is shorter.
_LOOKS, _LOOK_EVERY = 3, 5.0
# Seconds within which a master sends an advert, with every profile.
_LISTEN = 1.1
# How keepalived's configuration names an interface: by its address or MAC address, for what it was called.
_DEFINITION = re.compile(r"^\$(address|mac)_(\w+)=(.+)$", re.MULTILINE)
_LINE = re.compile(rb'INSTANCE "([^"]+)" ([A-Z_]+) -?\d+\Z')
_MASTER, _CONTESTED = "MASTER", "MASTER_RX_LOWER_PRI"
_NOT_MASTER = ("BACKUP", "FAULT", "STOP", "DELETED")
# Seconds. A reload closes the FIFO for milliseconds; whoever takes over from a dead keepalived needs half a second.
_GRACE = 0.3
# A keepalived that was killed leaves its markers behind; a new one has removed them when it has been there so long.
_FRESH = 3.0
_BEAT = 1.0
_PATIENCE = 0.45
# What keepalived adds to the priority of a group's instance stands in a file; so little is a fault. For so long at
# least: the next node is master long before, and this one may be the only one there is.
_WEIGHT = "weight-"
_FAULT, _SOUND = -254, 0
_FAULT_SECONDS = 2.0
# Until this node is master again if it is the only one, with all profiles but the slowest.
_ALONE_SECONDS = 5.0
_ABSENT_PAUSE = 0.1
_CLAIM_SECONDS = 30.0
_AUDIT_SECONDS = 20.0
_CHECK_SECONDS = 5.0
# What Keeping learns by the answer of _do.
_ENDED = {
    Task.RELEASE: Keeping.released,
    Task.CLAIM: Keeping.claimed,
    Task.CHECK: Keeping.checked,
    Task.MONITOR: Keeping.monitored,
    Task.AUDIT: Keeping.audited,
}


class Event(NamedTuple):
    """What has become of an instance: the last state of those that came together, and whether it was contested."""

    instance: str
    word: str
    contested: bool


def fold(lines: List[bytes]) -> List[Event]:
    """The events in some lines of the FIFO. Of those of one instance only the last one counts."""
    events: Dict[str, Event] = {}
    for line in lines:
        found = _LINE.match(line)
        if not found:
            continue
        instance, word = found.group(1).decode("utf-8", "replace"), found.group(2).decode("ascii")
        if word == _CONTESTED:
            before = events.get(instance, Event(instance, "", False))
            events[instance] = before._replace(contested=True)
        elif word == _MASTER or word in _NOT_MASTER:
            events[instance] = Event(instance, word, False)
    return list(events.values())


def handover(mover: Mover, seconds: float) -> None:
    """Have the consumer hold what it holds for so long at least, although no keepalived says so: another engine takes
    over, or keepalived itself when it has looked around. Raises OSError.
    """
    until = mover.clock.uptime() + seconds
    mover.state.write(_HANDOVER, {"until": max(until, _held_until(mover))})


def _held_until(mover: Mover) -> float:
    said: Dict[str, float] = mover.state.read(_HANDOVER) or {}
    return said.get("until", 0.0)


def name_interfaces(mover: Mover, keepalived: str = KEEPALIVED, target: str = INTERFACES) -> None:
    """Tell keepalived what the kernel calls its interfaces now, where that is not what its configuration says.

    Raises OSError, NetdevError and ConfigError.
    """
    with open(keepalived, encoding="utf-8") as stream:
        definitions = _DEFINITION.findall(stream.read())
    interfaces = mover.netdev.read()
    vips = [vip for group in mover.config().groups.values() for vip in group.vips]
    lines = []
    for kind, value, before in definitions:
        if kind == "mac":
            # A VLAN has the MAC address of its parent, so the configured name decides between their VIPs.
            alike = [vip for vip in vips if vip.mac.replace(":", "") == value]
            meant = [vip for vip in alike if vip.interface == before] or alike
            found = find(interfaces, meant[0]) if meant else None
        else:
            found = next((i for i in interfaces if value.replace("_", ".") in i.addresses), None)
        if found and found.name != before:
            lines.append(f"${kind}_{value}={found.name}\n")
    with open(target, "w", encoding="utf-8") as stream:
        stream.write("".join(lines) or "# All are called as the configuration says.\n")


def patience(path: str = KEEPALIVED) -> float:
    """Within how many seconds after its start keepalived is master if it hears nobody. Raises OSError."""
    with open(path, encoding="utf-8") as stream:
        text = stream.read()
    # Without a number of adverts, it is three.
    silence = max((float(each) * int(count or 3) for each, count in _INTERVAL.findall(text)), default=0.0)
    return sum(map(float, _DELAY.findall(text))) + silence + _LATE


class Keeper:
    """Does for one group what Keeping says, in a thread of its own; a release is done by whoever says so, at once."""

    def __init__(self, mover: Mover, name: str) -> None:
        self._mover = mover
        self._name = name
        self.keeping = Keeping()
        self._changed = threading.Condition()
        self.following = Follower(mover, name)
        # When an audit has let the group go to another master, on a network where both would answer.
        self._let_go = -TRUCE
        self._alone = False

    def start(self) -> None:
        """Start the thread. Whatever it did not expect ends the process, which is started again and looks anew."""
        threading.Thread(target=self._run, daemon=True).start()

    def promote(self, resumed: bool = False, alone: bool = False) -> None:
        """This node is master. resumed: it was before this process was there. alone: it has heard no other one yet."""
        with self._changed:
            self._let_go = -TRUCE
            self._alone = alone
            self.keeping.promote(self._now(), claimed=resumed and self._held())
            self._changed.notify()

    def contest(self) -> None:
        """Another node was master as well, and has been told otherwise."""
        with self._changed:
            self._let_go = -TRUCE
            self._alone = False
            self.keeping.contest(self._now())
            self._changed.notify()

    def demote(self, spare: float = 0.0) -> None:
        """This node is not master: release, unless somebody else takes over within `spare` seconds."""
        with self._changed:
            at_once = self.keeping.demote(self._now(), spare)
            generation = self.keeping.generation
            self._changed.notify()
        if at_once and self._mover.state.has_claim(self._name):
            success = self._mover.release(self._name).outcome is Outcome.SUCCESS
            with self._changed:
                if self.keeping.generation == generation:
                    self.keeping.released(self._now(), success)
                    self._changed.notify()
        if at_once:
            # Services stop last: another master has the addresses already, and a release waits for nothing.
            self.following.want(False)

    def _now(self) -> float:
        return self._mover.clock.monotonic()

    def _held(self) -> bool:
        claim = self._mover.state.claim(self._name)
        return claim is not None and claim.complete

    def _run(self) -> None:
        try:
            while True:
                self.step()
        except BaseException as error:
            self._mover.log.warning(f"vrrp {self._name}: {error!r}")
            leave(1)

    def step(self) -> None:
        """Wait for what is to be done next and do it, or for a word that changes what that is."""
        with self._changed:
            planned = self.keeping.next()
            now = self._now()
            if planned is None or planned[0] > now:
                self._changed.wait(None if planned is None else planned[0] - now)
                return
            task, generation = planned[1], self.keeping.generation
            self.keeping.begin(task)
        answer = self._do(task, generation)
        with self._changed:
            held = self._held()
            # While a demoted node is spared the release, its services go on too.
            if self.keeping.master or task is Task.RELEASE or not held:
                self.following.want(self.keeping.master and held)
            if self.keeping.generation == generation:
                _ENDED[task](self.keeping, self._now(), answer)

    def _do(self, task: Task, generation: int) -> bool:
        mover, name = self._mover, self._name
        if task is Task.RELEASE:
            return mover.release(name).outcome is Outcome.SUCCESS
        if task is Task.CLAIM:
            if self._now() < self._let_go + TRUCE and mover.taken_by(name):
                # Without a word: it is looked at again every few seconds.
                return False
            self._let_go = -TRUCE
            if self._alone and self._keep_off():
                return False

            def overtaken() -> str:
                return "" if self.keeping.generation == generation else "whoever elects has said otherwise meanwhile"

            success = mover.claim(name, _CLAIM_SECONDS, overtaken=overtaken).outcome is Outcome.SUCCESS
            if success or overtaken():
                return success
            if self._held():
                # A pending VIP is the audits' business: to claim all of them again and again would throttle others.
                return self._truths() == {Truth.HERE}
            self._step_down()
            return False
        if task is Task.CHECK:
            if not mover.exclusive():
                # The neighbours may have believed a master that has just been told otherwise.
                mover.announce(name)
                return not self._held()
            return not self._held() or Truth.ELSEWHERE in self._truths()
        if task is Task.MONITOR:
            if mover.monitor(name, repair=True).outcome is not Outcome.SUCCESS and self._held():
                self._step_down()
            elif self.following.failed():
                remember_trouble(mover.state, name, "one of its services has failed")
                if mover.exclusive():
                    # The addresses themselves are well, and stay until another node has them.
                    handover(mover, _ALONE_SECONDS)
                self._step_down()
        else:
            mover.audit(name, _AUDIT_SECONDS, repair=True)
            if not self._held() and not mover.exclusive() and self.keeping.generation == generation:
                self._let_go = self._now()
                # The next monitor finds it gone and has it claimed again, as soon as nobody else answers.
                return True
        return self._held()

    def _keep_off(self) -> bool:
        """Stand back while others serve the group who do not tell this node: they may have gone on without it for good.

        It must not advertise either, because keepalived stumbles over the words of strangers.
        """
        self._alone = False
        mover, name = self._mover, self._name
        others = mover.taken_by(name)
        if not others:
            return False
        mover.state.write(_WEIGHT + name, _FAULT)
        # A holder that stops is silent soon, and this node is the next one.
        if all(mover.taken_by(name) for _ in range(_LETTING_GO)):
            mover.log.warning(
                f"vrrp {name}: {others} has the group and does not tell this node, which keeps off: has it been "
                "removed from the cluster?"
            )
            silent = 0
            while silent < _LOOKS and not self._hears_a_peer():
                mover.clock.sleep(_LOOK_EVERY - _LISTEN)
                silent = 0 if mover.taken_by(name) else silent + 1
        mover.state.write(_WEIGHT + name, _SOUND)
        return True

    def _hears_a_peer(self) -> bool:
        """Whether the adverts of a master get through by now, as they do once a firewall has been opened."""
        try:
            config = self._mover.config()
            routers = [config.vrrp[self._name]]
            return hearing.listen(routers, _LISTEN).heard.get(routers[0]) in hearing.peers(config)
        except (ConfigError, KeyError, OSError):
            return False

    def _step_down(self) -> None:
        """Give another node its turn: what keeps this one from serving may be its own fault, and VRRP sees none.

        While the cloud does not answer this node has nothing to offer: one that is preferred would take the group back
        again and again, only to fail. A release that is still to be done does not wait for that.
        """
        state, clock = self._mover.state, self._mover.clock
        state.write(_WEIGHT + self._name, _FAULT)
        clock.sleep(_FAULT_SECONDS)
        while not state.has_claim(self._name) and self._truths() <= {Truth.UNKNOWN}:
            clock.sleep(_FAULT_SECONDS)
        state.write(_WEIGHT + self._name, _SOUND)

    def _truths(self) -> Set[Truth]:
        """What the cloud says of the addresses that are claimed, or are to be: of some this and of some that."""
        claim = self._mover.state.claim(self._name)
        try:
            config = self._mover.config()
            vips = claim.vips if claim and claim.complete else config.group(self._name).vips
            located = self._mover.cloud(config).locate(vips, Deadline(self._mover.clock, _CHECK_SECONDS))
        except (ConfigError, OSError):
            return set()
        return {place.truth for place in located.values()}


class Consumer:
    """Reads the FIFO and tells the groups' keepers."""

    def __init__(
        self,
        mover: Mover,
        fifo: str = FIFO,
        make_keeper: Callable[[Mover, str], Keeper] = Keeper,
        keepalived: str = KEEPALIVED,
    ) -> None:
        self._mover = mover
        self._keepalived = keepalived
        mover.patience = _PATIENCE
        self._fifo = fifo
        self._make_keeper = make_keeper
        self._keepers: Dict[str, Keeper] = {}
        self._descriptor = -1
        self._rest = b""
        self._present = False
        # Since when nobody has had the FIFO open for writing, and from when on the markers can be trusted again.
        self._vanished: Optional[float] = None
        self._fresh: Optional[float] = None
        # When keepalived has started; unknown if it was there first.
        self._began = -TRUCE

    def run(self) -> NoReturn:
        """Go on until the process ends. Raises OSError, NetdevError and ConfigError."""
        self.open()
        # A new version of the program takes over in mid-work: what was begun is begun again.
        signal.signal(signal.SIGHUP, lambda *_: os.execv(PROGRAM, [PROGRAM, "vrrp"]))
        _notify("READY=1")
        poll = select.poll()
        poll.register(self._descriptor, select.POLLIN)
        while True:
            # Without a writer it would return at once, for ever.
            if self._present:
                poll.poll(_BEAT * 1000)
            else:
                self._mover.clock.sleep(_ABSENT_PAUSE)
            self.step()
            _notify("WATCHDOG=1")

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
                self._mover.state.write(_WEIGHT + name, _SOUND)
        self._resume()

    def step(self) -> None:
        """Take in what has been written, and whether there is still somebody to write."""
        lines, present = self._read()
        for event in fold(lines):
            self._tell(event)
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
                for name in {*self._keepers, *self._mover.state.claimed_groups()}:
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

    def _tell(self, event: Event) -> None:
        if event.word:
            self._mover.log.decision("vrrp", event.instance, event.word.lower())
        if event.word == _MASTER:
            self.keeper(event.instance).promote(alone=self._mover.clock.monotonic() < self._began + self._patience())
        elif event.word:
            self._demote(event.instance)
        if event.word:
            # For `cloudvip status`: whether keepalived would have this node take over.
            with contextlib.suppress(OSError):
                self._mover.state.write("vrrp-" + event.instance, {"word": event.word})
        if event.contested:
            self.keeper(event.instance).contest()

    def _patience(self) -> float:
        try:
            return patience(self._keepalived)
        except OSError:
            return 0.0

    def _resume(self) -> None:
        """Go by the markers: at the start, and when keepalived is back without having said anything."""
        interfaces = self._mover.netdev.read()
        own = {address for i in interfaces if i.name == _LOOPBACK for address in i.addresses}
        routers = self._mover.config().vrrp
        known = {_MARKER.format(number) for number in routers.values()}
        # keepalived has a master that the configuration does not know: it is yet to be told of the new one. What it
        # calls the groups is not known until then, and nothing is let go.
        ahead = self._present and any(a.startswith(_MARKER.format("")) and a not in known for a in own)
        for name in {*routers, *self._mover.state.claimed_groups()}:
            master = name in self._keepers and self._keepers[name].keeping.master
            if self._present and name in routers and _MARKER.format(routers[name]) in own:
                if not master:
                    self._mover.log.decision("vrrp", name, "master", note="found")
                    self.keeper(name).promote(resumed=True)
            # A master whose marker somebody has taken away stays master; keepalived says when it is not any more.
            elif self._mover.state.has_claim(name) and not ahead and not (master and name in routers):
                self._demote(name)

    def _demote(self, name: str) -> None:
        self.keeper(name).demote(_held_until(self._mover) - self._mover.clock.uptime())

    def keeper(self, name: str) -> Keeper:
        """The keeper of a group."""
        if name not in self._keepers:
            self._keepers[name] = self._make_keeper(self._mover, name)
            self._keepers[name].start()
        return self._keepers[name]


def _notify(state: str) -> None:
    """Tell systemd, if it has asked to be told. Raises OSError."""
    address = os.environ.get("NOTIFY_SOCKET", "")
    if address:
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as channel:
            channel.sendto(state.encode("ascii"), "\0" + address[1:] if address.startswith("@") else address)
