# SPDX-License-Identifier: GPL-3.0-or-later
"""Claim, release, monitor and apply. All engines, the playbooks and people move VIPs through these."""

import contextlib
from functools import partial
from typing import Any, Callable, Dict, List, NamedTuple, Optional, Sequence, Tuple

from cloudvip.base import crash
from cloudvip.base.clock import Clock, Deadline, StallGuard
from cloudvip.base.config import CHECKS_FILE, CONFIG_FILE, Config, ConfigError, IsTold, always_told
from cloudvip.base.log import Log
from cloudvip.base.model import (
    HOLD_DOWN,
    Claim,
    Decision,
    Group,
    Observation,
    Operation,
    Outcome,
    Presence,
    Vip,
    decide,
)
from cloudvip.base.netdev import Interface, Netdev, NetdevError, find, observe
from cloudvip.base.state import DURABLE_DIRECTORY, FAILURES, TROUBLE, BusyError, Lock, State
from cloudvip.clouds import connect
from cloudvip.clouds.driver import Assigned, Driver
from cloudvip.core import linger
from cloudvip.core.address import is_abandoned, is_taken_over, isolation_reason, lost_address
from cloudvip.core.config_file import load
from cloudvip.core.events import MISSING, MOVED, RELEASED, note, note_loss, note_served, record_failure
from cloudvip.core.maintenance import LEAVE, Maintenance
from cloudvip.core.withheld import Withheld

# The state file that says when this node has last switched another one off.
HAS_FENCED = "has-fenced"
# The state files of what an audit saw, of its having let a group go, and of an apply() that has not been done yet.
AUDITED = "audit-"
CLAIMS = "claims-"
LET_GO = "yielded-"
APPLY_LATER = "due-"
# That of the MAC addresses which the neighbours were last told.
_MACS = "macs-"
# The lock that `cloudvip move` has.
MOVING = "move."
# The state file that says why, if the node moves a group because it cannot serve it.
GIVING_WAY = "giving-way-"
# Seconds: for how long a claim tells the neighbours where the addresses are now, and how long those may take to answer.
_ANNOUNCED = 5.0
_ANSWER = 10.0


class Result(NamedTuple):
    """How an operation ended. reason: for a person; empty if there is nothing to say."""

    outcome: Outcome
    reason: str = ""


class Unmoved(NamedTuple):
    """Why VIPs were not moved, by address. failed: another node may do better. missing: none could."""

    failed: Dict[str, str]
    missing: Dict[str, str]


# What is done under the group's lock: with its name, the deadline, may_send of Driver.assign() and the fields to log.
_Work = Callable[[str, Deadline, Callable[[], str], Dict[str, Any]], Result]


def _nothing() -> str:
    return ""


class Mover:
    """Moves VIP groups to and from this node.

    connect: makes the driver of the cloud; only called when the cloud is needed.
    """

    def __init__(
        self,
        config_file: str = CONFIG_FILE,
        state: Optional[State] = None,
        netdev: Optional[Netdev] = None,
        log: Optional[Log] = None,
        clock: Optional[Clock] = None,
        connect: Callable[[Config, State, Clock], Driver] = connect,
        checks_file: str = CHECKS_FILE,
    ) -> None:
        self.config_file = config_file
        self.checks_file = checks_file
        self.state = state or State()
        self.durable = State(DURABLE_DIRECTORY, durable=True)
        self.netdev = netdev or Netdev()
        self.log = log or Log()
        self.clock = clock or Clock()
        self.lingering = linger.Lingering(self.state, self.clock, self.netdev)
        self.maintenance = Maintenance(self.state, self.durable)
        self.withheld = Withheld(self.state, self.clock)
        self._connect = connect
        # Seconds for which this node may freeze and still go on: see StallGuard.
        self.stall_limit = 1.0
        # Why groups are claimed and released, where that is not for the cluster to say.
        self.reason = ""

    def config(self) -> Config:
        """The configuration as it is now. Raises ConfigError."""
        return load(self.config_file)

    def cloud(self, config: Config) -> Driver:
        """The driver of the configuration's cloud. Raises ConfigError."""
        return self._connect(config, self.state, self.clock)

    def claim(
        self,
        name: str,
        seconds: float,
        split: Callable[[], Dict[str, int]] = dict,
        superseded: Callable[[], str] = _nothing,
        is_told: IsTold = always_told,
    ) -> Result:
        """Make the cloud deliver the group's addresses here and put them on the interfaces.

        It fails as a whole if another node might do better. What no node could get stays pending.
        seconds: how long it may take. split: says which nodes of the cluster are unreachable, if any, and how often
        each had joined; as long as that is the same, a group that an audit has let go is not claimed again for a while.
        superseded: says why nothing more is to be sent, if so. is_told: see Config.startable().
        """
        began = self.clock.monotonic()
        period = self.maintenance.in_force()
        # A node that is still handing the group over keeps it, and takes it back if the move fails.
        if period and not (self.state.has_claim(name) or self.state.is_locked(MOVING + name)):
            refusal = f"this node is {period}, and takes no group before: {LEAVE}"
            return self.finish(Operation.CLAIM, name, Result(Outcome.FAILED, refusal), began, {})
        if self.state.read(LET_GO + name):
            reason = self._hold_down(name, split)
            if reason:
                return self.finish(Operation.CLAIM, name, Result(Outcome.FAILED, reason), began, {})
        self.log.decision(Operation.CLAIM.value, name, "started")
        before = self.state.claim(name)
        left = seconds - (self.clock.monotonic() - began)
        result = self._with_lock(Operation.CLAIM, name, left, partial(self._claim, is_told), superseded)
        claim = self.state.claim(name)
        if result.outcome is Outcome.SUCCESS and not (before and before.complete):
            count = len(claim.vips) if claim else 0
            note(self.state, self.clock, MOVED, name, count, self.reason, self.clock.monotonic() - began)
        if result.outcome is Outcome.SUCCESS and claim:
            self._note_moved(name, claim.vips, Unmoved({}, claim.pending))
        return result

    def _note_moved(self, name: str, vips: Sequence[Vip], unmoved: Unmoved) -> None:
        """Tell the history which of the VIPs that the cloud was asked for are missing, and which are back."""
        note_loss(self.state, self.clock, MISSING, name, unmoved.missing)
        left = {*unmoved.failed, *unmoved.missing}
        note_served(self.state, self.clock, name, [vip.address for vip in vips if vip.address not in left])

    def _hold_down(self, name: str, split: Callable[[], Dict[str, int]]) -> str:
        """Why not to reclaim a group during a split brain, in which both nodes have quorum. Empty if it may be."""
        let_go = self.state.read(LET_GO + name) or {}
        left = let_go.get("at", 0.0) + HOLD_DOWN - self.clock.now()
        if not 0 < left <= HOLD_DOWN:
            return ""
        missing = split()
        if not missing or missing != let_go.get("split"):
            return ""
        if not self.exclusive() and not self.taken_by(name):
            # The other node has died, or has let go as well.
            return ""
        names = ", ".join(sorted(missing))
        return f"another node took the group over while this one did not see {names}; not taken back for {left:.0f} s"

    def exclusive(self) -> bool:
        """Whether the cloud delivers an address to one node only; yes if no configuration says so."""
        return self._non_exclusive_config() is None

    def _non_exclusive_config(self) -> Optional[Config]:
        """The configuration, if it is one for a network where two nodes can both answer for an address."""
        try:
            config = self.config()
        except ConfigError:
            return None
        return None if config.exclusive else config

    def taken_by(self, name: str) -> str:
        """The other nodes that answer for a group's addresses, and would go on if this one did too.

        Empty where the cloud is exclusive: there the last claim wins.
        """
        config = self._non_exclusive_config()
        if config is None or name not in config.groups:
            return ""
        located = self.cloud(config).locate(config.groups[name].vips, Deadline(self.clock, _ANSWER))
        return ", ".join(sorted({config.holder(p.owner) for p in located.values() if p.presence is Presence.ELSEWHERE}))

    def announce(self, name: str, seconds: float = 0.0) -> None:
        """Tell the neighbours that this node has what it has claimed of a group, where the cloud does not tell them.

        seconds: for how long to repeat it, without the caller waiting.
        """
        config, claim = self._non_exclusive_config(), self.state.claim(name)
        if config is None or claim is None or not claim.complete:
            return

        def held() -> List[str]:
            now = self.state.claim(name)
            return [vip.address for vip in now.vips] if now else []

        try:
            self.cloud(config).announce(claim.vips, held, seconds)
        except OSError as error:
            self.log.warning(f"{name} is served, but its neighbours cannot be told: {error}")

    def release(self, name: str, planned: bool = False) -> Result:
        """Take the group's addresses off this node's interfaces. Needs neither network nor configuration.

        It waits for nobody: a claim that is under way finds the mark and takes off what it has put on since. The second
        mark is for one that began in between.
        planned: another node is to take over from this one, so the addresses may linger. Otherwise that ends too.
        """
        began = self.clock.monotonic()
        fields: Dict[str, Any] = {}
        claim = self.state.claim(name)
        trouble = self.state.read(TROUBLE + name) or {}
        self._mark(name)
        self._decide_linger(name, claim, planned and not trouble and not self.state.read(FAILURES + name))
        try:
            fields["vips"] = self.remove_addresses(name)
            result = Result(Outcome.SUCCESS)
        except (NetdevError, OSError) as error:
            result = Result(Outcome.FAILED, str(error))
        self._mark(name)
        lingering = self.lingering.of(name)
        seconds = round(lingering.seconds) if lingering else 0
        self.finish(Operation.RELEASE, name, result, began, dict(fields, linger_s=seconds or ""))
        if claim and claim.complete and result.outcome is Outcome.SUCCESS:
            reason = self.reason or trouble.get("reason", "") or self._moved_by_command(name)
            note(self.state, self.clock, RELEASED, name, len(claim.vips), reason, linger=seconds)
        return result

    def _decide_linger(self, name: str, claim: Optional[Claim], may: bool) -> None:
        """Write down what is to linger of a group that is being released. Nothing here keeps a release from working."""
        with contextlib.suppress(ConfigError, NetdevError, OSError):
            if not may:
                self.lingering.end(name)
            elif claim and claim.complete:
                # Without a claim, as after a failed one, what lingers goes on as it is.
                self.lingering.note(name, linger.of_claim(self.config(), claim, self.netdev.read()))

    def _moved_by_command(self, name: str) -> str:
        """The reason of a release for the history, if that is a planned move."""
        with contextlib.suppress(OSError):
            if self.state.is_locked(MOVING + name):
                return str((self.state.read(GIVING_WAY + name) or {}).get("reason", "a planned move"))
        return ""

    def monitor(self, name: str, repair: bool) -> Result:
        """Whether this node's interfaces carry what it has claimed. Looks at nothing else.

        repair: put an address back that is missing although its interface is well.
        """
        began = self.clock.monotonic()
        claim, interfaces = self.state.claim(name), self.interfaces()
        reason = self._why_to_yield(claim, interfaces) if repair and claim and interfaces else ""
        if reason:
            record_failure(self.state, name, reason)
            released = self.release(name)
            return Result(Outcome.NOT_RUNNING, reason) if released.outcome is Outcome.SUCCESS else released
        decision = self._decide_monitor(name, claim, interfaces, repair)
        result = Result(decision.outcome, decision.reason)
        if repair and claim and interfaces and decision == Decision(Outcome.SUCCESS):
            self._announce_new_macs(claim, interfaces)
        if decision.add:
            try:
                with self.state.lock(name) as lock:
                    # Whoever had the lock may have changed everything.
                    decision = self._decide_monitor(name, self.state.claim(name), self.interfaces(), repair, ask=True)
                    self.netdev.change(self.interfaces() or [], decision.add)
                    result = self.unless_released(name, lock, Result(decision.outcome, decision.reason))
                    if decision.add:
                        self.announce(name)
            except BusyError:
                return Result(Outcome.SUCCESS)
            except (NetdevError, OSError) as error:
                result = Result(Outcome.FAILED, f"{decision.reason}, which failed: {error}")
        if decision.add or (result.reason and result.outcome is not Outcome.SUCCESS):
            self.finish(Operation.MONITOR, name, result, began, {})
        if repair and result.outcome is Outcome.FAILED:
            record_failure(self.state, name, result.reason)
        return result

    def apply(self, name: str, seconds: float) -> Result:
        """Apply a changed configuration: claim what it adds, release what it drops, leave the rest alone.

        What cannot be done now fails nothing, because what was claimed before is in use: an address that cannot be
        claimed stays pending, and a change that could not even be looked at is left to the audit.
        seconds: how long it may take.
        """
        # Remembered, because the audit must not go by the configuration alone: that is written minutes before the
        # cluster is told, and a VIP that changes groups would be dropped by the one before the other one serves it.
        with contextlib.suppress(OSError):
            self.state.write(APPLY_LATER + name, {})
        return self._with_lock(Operation.APPLY, name, seconds, self.apply_changes)

    def _with_lock(
        self, operation: Operation, name: str, seconds: float, work: _Work, superseded: Callable[[], str] = _nothing
    ) -> Result:
        """Do something to a group while no other process on this node does, and log how it ended."""
        began = self.clock.monotonic()
        deadline = Deadline(self.clock, seconds)
        fields: Dict[str, Any] = {}
        try:
            with StallGuard(self.clock, self.stall_limit) as guard, self._wait(name, deadline, seconds / 2) as lock:
                fields["waited_ms"] = self._ms(began) or ""
                result = work(name, deadline, lambda: guard.stalled() or lock.released() or superseded(), fields)
                result = self.unless_released(name, lock, result)
                if result.outcome is Outcome.SUCCESS:
                    # The cluster or a person has decided anew, so the audits start from scratch.
                    self.state.remove(AUDITED + name)
                    self.state.remove(LET_GO + name)
        except (BusyError, ConfigError, NetdevError, OSError) as error:
            in_use = operation is Operation.APPLY and isinstance(error, BusyError)
            result = Result(Outcome.SUCCESS if in_use else Outcome.FAILED, str(error))
        return self.finish(operation, name, result, began, fields)

    def _wait(self, name: str, deadline: Deadline, spare: float) -> Lock:
        while True:
            try:
                return self.state.lock(name)
            except BusyError:
                if deadline.remaining() < spare:
                    raise
            self.clock.sleep(0.1)

    def unless_released(self, name: str, lock: Lock, result: Result) -> Result:
        """The result, unless the group was released meanwhile: then nothing may be left of what was done since."""
        if not lock.released():
            return result
        self.remove_addresses(name)
        return Result(Outcome.NOT_RUNNING, lock.released())

    def _mark(self, name: str) -> None:
        # Without it only a claim under way would not notice, and nothing may keep a release from going on.
        with contextlib.suppress(OSError):
            self.state.mark_released(name)

    def remove_addresses(self, name: str) -> int:
        """Take every address of a group off and forget its claim; how many there were. Raises NetdevError, OSError.

        Those that are to linger go to the loopback interface.
        """
        vips = self._own(
            name, decide(Operation.RELEASE, observations(self._group(name), self.state.claim(name), None)).remove
        )
        if not vips and self.state.has_claim(name):
            self.log.warning(f"release {name}: neither the claim nor the configuration can be read")
        try:
            interfaces = self.netdev.read()
        except NetdevError:
            if self.state.has_claim(name):
                raise
            # Nothing was claimed since the boot: a node without a working `ip` cannot start the group, but can stop it.
            return 0
        lingering = self.lingering.of(name)
        staying = {vip.address for vip in lingering.vips} if lingering else set()
        if lingering:
            self.netdev.linger(interfaces, [vip for vip in vips if vip.address in staying], lingering.seconds)
        self.netdev.change(interfaces, remove=[vip for vip in vips if vip.address not in staying])
        self.state.remove_claim(name)
        return sum(any(vip.address in i.addresses for i in interfaces) for vip in vips)

    def _own(self, name: str, vips: Sequence[Vip]) -> Sequence[Vip]:
        """Those of the VIPs that are still this group's to take off.

        What changes groups belongs to the one that has it in the configuration, as soon as that is claimed here too:
        the cluster tells both groups at the same moment, and the address is not to go off in between.
        """
        others = [group for group in self.state.claimed_groups() if group != name]
        if not others:
            return vips
        taken: Dict[str, Vip] = {}
        for other in others:
            group, claim = self._group(other), self.state.claim(other)
            if group and claim and claim.complete:
                taken.update((vip.address, vip) for vip in group.vips)
        return [vip for vip in vips if not vip.is_same(taken.get(vip.address))]

    def _claim(
        self, is_told: IsTold, name: str, deadline: Deadline, may_send: Callable[[], str], fields: Dict[str, Any]
    ) -> Result:
        began = self.clock.monotonic()
        config = self.config()
        group = self.withheld.rest_of(config.startable(name, is_told))
        fields["vips"] = len(group.vips)
        before = self.state.claim(name)
        held = before if before and before.complete else None
        interfaces = self.netdev.read()
        decision = decide(Operation.CLAIM, observations(group, before, interfaces))
        if decision.outcome is not Outcome.SUCCESS:
            return Result(decision.outcome, decision.reason)
        deaf = "" if held else isolation_reason(config, interfaces, self.state, self.clock)
        if deaf and not is_abandoned(self.cloud(config), group.vips, self.clock):
            return Result(Outcome.FAILED, f"{deaf}, so it may not hear a node that serves the group")
        if held is None:
            # Written first: whatever happens from here on, a release knows what to take off. A claim that stands stays
            # as it is, because a monitor may look at it, and a release finds what is new in the configuration.
            self.state.write_claim(Claim(name, group.revision, False, _union(group, before), {}, {}))
        try:
            unmoved = self.move(decision, interfaces, config, deadline, may_send, fields)
            problems = list(unmoved.failed.values())
            if not config.exclusive and may_send():
                # A plain network has no request that could be held back, so fail the claim here.
                problems.append(may_send())
            if not problems:
                if decision.remove:
                    self.netdev.change(self.netdev.read(), remove=self._own(name, decision.remove))
                since = dict.fromkeys([vip.address for vip in group.vips], self.clock.now())
                arrived = held.held_since() if held else {}
                self.state.write_claim(Claim(name, group.revision, True, group.vips, unmoved.missing, since, arrived))
                fields["problem"] = _pending(unmoved.missing)
                self.lingering.note(name, None)
                if not config.exclusive:
                    self.announce(name, _ANNOUNCED)
                return Result(Outcome.SUCCESS)
        except (NetdevError, OSError) as error:
            problems = [str(error)]
        try:
            if held is None:
                # What lingered gets back the time that it had: the cloud may still deliver it here.
                self.lingering.note(name, self.lingering.of(name, began))
                self.remove_addresses(name)
            else:
                # What was held before stays: it is in use.
                kept = {vip.address for vip in held.vips}
                self.netdev.change(self.netdev.read(), remove=[vip for vip in group.vips if vip.address not in kept])
        except (NetdevError, OSError) as error:
            problems.append(str(error))
        return Result(Outcome.FAILED, "; ".join(problems))

    def apply_changes(
        self, name: str, deadline: Deadline, may_send: Callable[[], str], fields: Dict[str, Any]
    ) -> Result:
        claim = self.state.claim(name)
        if claim is None or not claim.complete:
            return Result(Outcome.NOT_RUNNING, f"group {name} is not claimed on this node: nothing to reload")
        try:
            config = self.config()
            group = self.withheld.rest_of(config.group(name))
            interfaces = self.netdev.read()
        except (ConfigError, NetdevError) as error:
            return Result(Outcome.SUCCESS, f"nothing is changed: {error}")
        decision = decide(Operation.APPLY, observations(group, claim, interfaces))
        # What the cloud has lacked is asked for again, and stays on its interface whatever comes of that.
        again = tuple(vip for vip in claim.vips if vip.address in claim.pending and any(map(vip.is_same, group.vips)))
        asked = decision.assign + again
        unmoved = self.move(decision._replace(assign=asked), interfaces, config, deadline, may_send, fields)
        gone = [vip for vip in decision.assign if vip.address in unmoved.failed]
        left_out = {vip.address for vip in gone} | {vip.address for vip, _reason in decision.refused}
        pending = {**{vip.address: reason for vip, reason in decision.refused}, **unmoved.failed, **unmoved.missing}
        # What is not claimed goes off again. Only when all is as it should be the new claim is written: until then the
        # old one and the configuration together name every address that a release has to look for.
        dropped = self._own(name, decision.remove)
        self.netdev.change(self.netdev.read(), remove=[*gone, *dropped])
        self._write_applied_claim(group, claim, [vip for vip in group.vips if vip.address not in left_out], pending)
        self._note_moved(name, asked, unmoved)
        self.state.remove(APPLY_LATER + name)
        if not config.exclusive and decision.assign and not may_send():
            self.announce(name, _ANNOUNCED)
        fields.update(vips=len(decision.assign), removed=len(dropped) or "")
        if pending != claim.pending:
            fields["problem"] = _pending(pending)
        return Result(Outcome.SUCCESS)

    def _write_applied_claim(self, group: Group, before: Claim, held: Sequence[Vip], pending: Dict[str, str]) -> None:
        """Write the claim down as it is after an apply()."""
        now = self.clock.now()
        known = {vip.address: vip for vip in before.vips}
        since = {v.address: before.since.get(v.address, now) if v.is_same(known.get(v.address)) else now for v in held}
        self.state.write_claim(
            Claim(group.name, group.revision, True, tuple(held), pending, since, before.held_since())
        )

    def move(
        self,
        decision: Decision,
        interfaces: Sequence[Interface],
        config: Config,
        deadline: Deadline,
        may_send: Callable[[], str],
        fields: Dict[str, Any],
    ) -> Unmoved:
        """Assign and add what was decided, in the cloud and on the interfaces at the same time.

        fields: gets what the log should know.
        """
        began = self.clock.monotonic()
        results: Dict[str, Assigned] = {}
        broken: List[str] = []

        def done(result: Assigned) -> None:
            results[result.vip.address] = result

        def assign() -> None:
            try:
                client = self.cloud(config)
                client.assign(decision.assign, deadline, done, lambda: may_send() or "".join(broken))
            except (ConfigError, OSError) as error:
                broken.append(str(error))
            fields["cloud_ms"] = self._ms(began)

        calls = crash.start_thread(assign, broken.append) if decision.assign else None
        try:
            self.netdev.change(interfaces, decision.add)
        except NetdevError as error:
            # Not sent any more: an address that this node cannot carry is better off where it is.
            broken.append(str(error))
        fields["interfaces_ms"] = self._ms(began)
        if calls:
            calls.join()
        moved = [results[vip.address] for vip in decision.assign if vip.address in results]
        fields["retries"] = sum(max(0, result.attempts - 1) for result in moved) or ""
        # One example is enough: fifty throttled calls would fill the line with the same error.
        fields["retried"] = next((result.retried for result in moved if result.retried), "")
        fields["requests"] = ",".join(result.request_id for result in moved if result.request_id)
        fields["note"] = "; ".join(result.note for result in moved if result.note)
        problems = {
            vip.address: f"{vip.address} not claimed: {'; '.join(broken) or 'no answer'}" for vip in decision.assign
        }
        for result in moved:
            if result.error:
                problems[result.vip.address] = _explain(result)
            elif not broken:
                del problems[result.vip.address]
        return Unmoved(
            problems, {r.vip.address: r.missing for r in moved if r.missing and r.vip.address not in problems}
        )

    def _why_to_yield(self, claim: Claim, interfaces: Sequence[Interface]) -> str:
        """Return a reason if this node's address has changed in a plain network, and another node has taken over.

        The engine cannot end this split brain, and an audit would decide it by the nodes' names.
        """
        own = {address for interface in interfaces for address in interface.addresses}
        config = self._non_exclusive_config() if any(v.primary and v.primary not in own for v in claim.vips) else None
        lost = lost_address(config, interfaces) if config else None
        if config and lost and lost.new and is_taken_over(self.cloud(config), claim.vips, self.clock):
            return f"{lost}, and another node has taken the group over"
        return ""

    def _announce_new_macs(self, claim: Claim, interfaces: Sequence[Interface]) -> None:
        """Tell the neighbours when a bond or a bridge has another MAC address. They would use the old one for long."""
        vips = [vip for vip in claim.vips if vip.primary]
        macs = sorted({link.mac for link in (find(interfaces, vip) for vip in vips) if link})
        told = (self.state.read(_MACS + claim.group) if vips else None) or {"macs": sorted({vip.mac for vip in vips})}
        if macs != told.get("macs"):
            self.announce(claim.group)
            with contextlib.suppress(OSError):
                self.state.write(_MACS + claim.group, {"macs": macs})

    def _decide_monitor(
        self, name: str, claim: Optional[Claim], interfaces: Optional[List[Interface]], repair: bool, ask: bool = False
    ) -> Decision:
        """What a monitor has to do. ask: before an address is put back, ask whether another node has it by now."""
        # A claim that stands says all there is to compare: the configuration may be a step ahead of it.
        group = None if claim and claim.complete else self._group(name)
        seen = observations(group, claim, interfaces)
        interrupted = claim is not None and not claim.complete
        decision = decide(Operation.MONITOR, seen, interrupted=interrupted, repair=repair)
        config = self._non_exclusive_config() if ask and decision.add else None
        if config is None:
            return decision
        located = self.cloud(config).locate(decision.add, Deadline(self.clock, _ANSWER))
        seen = tuple(s._replace(cloud=located[s.vip.address].presence) if s.vip in decision.add else s for s in seen)
        return decide(Operation.MONITOR, seen, interrupted=interrupted, repair=repair, exclusive=False)

    def interfaces(self) -> Optional[List[Interface]]:
        try:
            return self.netdev.read()
        except NetdevError as error:
            self.log.warning(f"the interfaces cannot be read: {error}")
            return None

    def _group(self, name: str) -> Optional[Group]:
        """The configured group; None if there is none or if the configuration cannot be read."""
        try:
            return self.config().group(name)
        except ConfigError:
            return None

    def _ms(self, began: float) -> int:
        return round((self.clock.monotonic() - began) * 1000)

    def finish(self, operation: Operation, name: str, result: Result, began: float, fields: Dict[str, Any]) -> Result:
        """Log how an operation ended."""
        fields = dict({"vips": "", "total_ms": self._ms(began), "problem": result.reason}, **fields)
        self.log.decision(operation.value, name, result.outcome.name.lower(), **fields)
        if operation is Operation.CLAIM:
            self._count(name, result.outcome.name.lower(), fields["total_ms"] / 1000)
        return result

    def _count(self, name: str, outcome: str, seconds: float) -> None:
        """Add a claim to those since the node booted: for each outcome their number and how long they took in all."""
        counted = self.state.read(CLAIMS + name) or {}
        number, total = counted.get(outcome, (0, 0.0))
        with contextlib.suppress(OSError):
            self.state.write(CLAIMS + name, dict(counted, **{outcome: (number + 1, total + seconds)}))


def observations(
    group: Optional[Group], claim: Optional[Claim], interfaces: Optional[Sequence[Interface]]
) -> Tuple[Observation, ...]:
    """Every VIP that is configured or claimed, as the interfaces show it. The cloud is not looked at."""
    wanted = {vip.address: vip for vip in group.vips} if group else {}
    claimed = {vip.address: vip for vip in claim.vips} if claim and claim.complete else {}
    seen = []
    for vip in _union(group, claim):
        local, link = observe(interfaces, vip)
        same = (vip.is_same(wanted.get(vip.address)), vip.is_same(claimed.get(vip.address)))
        seen.append(Observation(vip, *same, Presence.UNKNOWN, local, link))
    return tuple(seen)


def _union(group: Optional[Group], claim: Optional[Claim]) -> Tuple[Vip, ...]:
    """The configured VIPs, and the claimed ones whose address the configuration no longer has."""
    wanted = group.vips if group else ()
    addresses = {vip.address for vip in wanted}
    return wanted + tuple(vip for vip in (claim.vips if claim else ()) if vip.address not in addresses)


def _pending(reasons: Dict[str, str]) -> str:
    return "; ".join("pending: " + reason for reason in reasons.values())


def _explain(result: Assigned) -> str:
    # A call that is still under way at the deadline has not told its attempts.
    effort = f" after {result.attempts} attempts in {result.seconds:.1f} s" if result.attempts else ""
    return f"{result.vip.address} not claimed{effort}: {result.error}"
