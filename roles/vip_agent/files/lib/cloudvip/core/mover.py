# SPDX-License-Identifier: GPL-3.0-or-later
"""The mover: claim, release, monitor and apply. Engines, playbooks and the command line all move VIPs through it."""

import contextlib
from functools import partial
from typing import Any, Callable, Dict, List, NamedTuple, Optional, Sequence, Tuple

from cloudvip.base import crash
from cloudvip.base.clock import Clock, Deadline, StallGuard
from cloudvip.base.config import CHECKS_FILE, CONFIG_FILE, Config, ConfigError, EngineKnows, engine_always_knows
from cloudvip.base.log import Log
from cloudvip.base.model import (
    SPLIT_HOLD_DOWN,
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
from cloudvip.base.state import DURABLE_DIRECTORY, FAILURE_REASON, FAILURES, BusyError, Lock, State
from cloudvip.clouds import connect
from cloudvip.clouds.driver import AssignResult, Driver
from cloudvip.core import linger
from cloudvip.core.address import is_abandoned, is_taken_over, isolation_reason, lost_address
from cloudvip.core.config_file import load
from cloudvip.core.events import MISSING, MOVED, RELEASED, record_event, record_failure, record_loss, record_restored
from cloudvip.core.evidence import OF_CLAIM, Evidence, latest_evidence, record_evidence
from cloudvip.core.failures import CHECK, CLAIM, PACE, Failures
from cloudvip.core.maintenance import LEAVE_COMMAND, Maintenance
from cloudvip.core.withheld import Withheld

# State file with the time at which this node last fenced another node.
HAS_FENCED = "has-fenced"
# Prefixes of a group's state files: the last audit's findings, the claim statistics, the record that an audit has given
# the group up, and the marker of an unfinished apply().
AUDITED = "audit-"
CLAIMS = "claims-"
YIELDED = "yielded-"
APPLY_LATER = "due-"
# Prefix of the state files that store the last announced MAC addresses.
_MACS = "macs-"
# Prefix of the lock that is held during a planned move of a group.
MOVING = "move."
# Prefixes of the state files with the reason why this node hands a group over of its own accord, and gets one back.
HANDING_OVER, FAILING_BACK = "giving-way-", "failing-back-"
# Seconds: how long a claim keeps announcing the VIPs to the neighbours, and the timeout of a probe for other holders.
_ANNOUNCE_SECONDS = 5.0
_PROBE_SECONDS = 10.0
_LASTING_SECONDS = 5.0


class Result(NamedTuple):
    """The outcome of an operation. reason: a human-readable explanation, which may be empty."""

    outcome: Outcome
    reason: str = ""


class ClaimFailures(NamedTuple):
    """The reasons why VIPs were not claimed, by address.

    failed: errors that another node might not have. missing: cloud objects that do not exist, so no node can get them.
    """

    failed: Dict[str, str]
    missing: Dict[str, str]


# An operation that runs under the group's lock. Its arguments are the group's name, the deadline, `abort_reason` (see
# Driver.assign) and the fields of the log line.
_Work = Callable[[str, Deadline, Callable[[], str], Dict[str, Any]], Result]


class Mover:
    """Moves VIP groups to and from this node.

    connect: creates the cloud's driver. It is called only when an operation needs the cloud.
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
        self.netdev = netdev or Netdev(state=self.state)
        self.log = log or Log()
        self.clock = clock or Clock()
        self.lingering = linger.Lingering(self.state, self.clock, self.netdev)
        self.maintenance = Maintenance(self.state, self.durable)
        self.withheld = Withheld(self.state, self.clock)
        self._connect = connect
        # Seconds for which this node may freeze before an operation stops sending requests: see StallGuard.
        self.stall_limit = 1.0
        # The reason that the history records for claims and releases, if the caller knows one.
        self.reason = ""

    def config(self) -> Config:
        """Read the configuration file, without caching. Raises ConfigError."""
        return load(self.config_file)

    def pace(self, name: str, least: float) -> float:
        """Return Config.pace(), or `least` if the configuration cannot be read."""
        try:
            return self.config().pace(name, least)
        except ConfigError:
            return least

    def cloud(self, config: Config) -> Driver:
        """Create the driver for the configured cloud. Raises ConfigError."""
        return self._connect(config, self.state, self.clock)

    def remember(self, name: str, data: Any) -> None:
        """Write a state file to /run and to the disk. With a full disk, it lasts until a reboot. Raises OSError."""
        self.state.write(name, data)
        with contextlib.suppress(OSError):
            self.durable.write(name, data)

    def failures(self, name: str) -> Failures:
        """Return the recent failures of a group on this node."""
        return Failures(self.state, self.clock, name)

    def evidence(self, name: str) -> Optional[Evidence]:
        """Return the result of this node's latest claim or start, also from before a reboot."""
        return latest_evidence(name, self.state, self.durable)

    def claim(
        self,
        name: str,
        seconds: float,
        split: Callable[[], Dict[str, int]] = dict,
        superseded: Callable[[], str] = str,
        engine_knows: EngineKnows = engine_always_knows,
    ) -> Result:
        """Assign the group's VIPs to this node in the cloud, and add them to the interfaces, within `seconds`.

        An error that another node might not have fails the whole claim. A VIP that is missing in the cloud stays
        pending.
        split: returns the unreachable nodes and their join counts. While these are unchanged, a group that an audit has
        given up is not claimed again for SPLIT_HOLD_DOWN seconds.
        superseded: returns a reason to cancel the claim, or an empty string. engine_knows: see Config.group_to_start().
        """
        began = self.clock.monotonic()
        refusal = self._refusal(name, split)
        if refusal:
            return self.log_result(Operation.CLAIM, name, Result(Outcome.FAILED, refusal), began, {})
        self.log.decision(Operation.CLAIM.value, name, "started")
        before = self.state.claim(name)
        cause = self.reason or (self.state.read(FAILING_BACK + name) or {}).get("reason", "")
        left = seconds - (self.clock.monotonic() - began)
        result = self._with_lock(Operation.CLAIM, name, left, partial(self._claim, engine_knows), superseded)
        claim = self.state.claim(name)
        if result.outcome is Outcome.SUCCESS and not (before and before.complete):
            count = len(claim.vips) if claim else 0
            record_event(self.state, self.clock, MOVED, name, count, cause, self.clock.monotonic() - began)
        if result.outcome is Outcome.SUCCESS and claim:
            self._record_vip_events(name, claim.vips, ClaimFailures({}, claim.pending))
        if result.outcome is Outcome.FAILED and not claim and not superseded():
            self.failures(name).count(CLAIM)
        return result

    def _refusal(self, name: str, split: Callable[[], Dict[str, int]]) -> str:
        """Return why this node must not claim a group now; empty if it may."""
        period = self.maintenance.in_force()
        # In maintenance, a node that is still handing the group over may claim it, in case the move fails.
        if period and not (self.state.has_claim(name) or self.state.is_locked(MOVING + name)):
            return f"this node is {period}, and takes no group before: {LEAVE_COMMAND}"
        # A claim with a reason comes from a person or an external elector, and never waits.
        if not self.reason and self.failures(name).is_paced(CHECK):
            return f"the group is flapping on all nodes, so this node waits for {PACE} s after its last failure"
        return self._hold_down(name, split) if self.state.read(YIELDED + name) else ""

    def _record_vip_events(self, name: str, vips: Sequence[Vip], failures: ClaimFailures) -> None:
        """Record in the history which of the requested VIPs are missing in the cloud, and which are served again."""
        record_loss(self.state, self.clock, MISSING, name, failures.missing)
        left = {*failures.failed, *failures.missing}
        record_restored(self.state, self.clock, name, [vip.address for vip in vips if vip.address not in left])

    def _hold_down(self, name: str, split: Callable[[], Dict[str, int]]) -> str:
        """Return why this node must not reclaim a group that it gave up in an ongoing split brain; empty if it may."""
        yielded = self.state.read(YIELDED + name) or {}
        left = yielded.get("at", 0.0) + SPLIT_HOLD_DOWN - self.clock.now()
        if not 0 < left <= SPLIT_HOLD_DOWN:
            return ""
        missing = split()
        if not missing or missing != yielded.get("split"):
            return ""
        if not self.exclusive() and not self.taken_by(name):
            # No other node answers for the VIPs: the winner has died, or has given the group up too.
            return ""
        names = ", ".join(sorted(missing))
        return f"another node took the group over while this one did not see {names}; not taken back for {left:.0f} s"

    def exclusive(self) -> bool:
        """Return whether the cloud delivers an address to one node only. True if the configuration is unreadable."""
        return self._non_exclusive_config() is None

    def _non_exclusive_config(self) -> Optional[Config]:
        """Return the configuration if two nodes can both answer for an address in this network; otherwise None."""
        try:
            config = self.config()
        except ConfigError:
            return None
        return None if config.exclusive else config

    def taken_by(self, name: str) -> str:
        """Probe the network, and return the comma-separated names of the other nodes that answer for a group's VIPs.

        Empty in a cloud that delivers an address to one node only, because there the last claim wins.
        """
        config = self._non_exclusive_config()
        if config is None or name not in config.groups:
            return ""
        located = self.cloud(config).locate(config.groups[name].vips, Deadline(self.clock, _PROBE_SECONDS))
        return ", ".join(
            sorted({config.node_name(p.owner) for p in located.values() if p.presence is Presence.ELSEWHERE})
        )

    def announce(self, name: str, seconds: float = 0.0) -> None:
        """Announce a claimed group's VIPs to the neighbours (gratuitous ARP), unless the cloud routes them itself.

        seconds: how long to repeat the announcement in the background.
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
            self.log.warning(f"{name} is served, but its VIPs cannot be announced: {error}")

    def release(self, name: str, planned: bool = False) -> Result:
        """Remove the group's VIPs from this node's interfaces. This needs neither the network nor the configuration.

        A release never waits for the group's lock. It marks the lock file instead, and a running claim that sees the
        mark removes the addresses that it has added. The second mark is for a claim that began during the release.
        planned: another node is about to take over, so the VIPs may linger. An unplanned release also ends lingering.
        """
        began = self.clock.monotonic()
        fields: Dict[str, Any] = {}
        claim = self.state.claim(name)
        # The VIPs of a renamed or merged group stay on this node, so its release is no event.
        is_succeeded = bool(claim and claim.vips and not self._removable(name, claim.vips))
        failure = self.state.read(FAILURE_REASON + name) or {}
        self._mark(name)
        self._decide_linger(name, claim, planned and not failure and not self.state.read(FAILURES + name))
        try:
            fields["vips"] = self.remove_addresses(name)
            result = Result(Outcome.SUCCESS)
        except (NetdevError, OSError) as error:
            result = Result(Outcome.FAILED, str(error))
        self._mark(name)
        lingering = self.lingering.get(name)
        seconds = round(lingering.seconds) if lingering else 0
        self.log_result(Operation.RELEASE, name, result, began, dict(fields, linger_s=seconds or ""))
        if claim and claim.complete and result.outcome is Outcome.SUCCESS and not is_succeeded:
            reason = self.reason or failure.get("reason", "") or self._moved_by_command(name)
            record_event(self.state, self.clock, RELEASED, name, len(claim.vips), reason, linger=seconds)
        return result

    def _decide_linger(self, name: str, claim: Optional[Claim], may_linger: bool) -> None:
        """Record which VIPs linger after this release, or end the lingering unless `may_linger`. Errors are ignored."""
        with contextlib.suppress(ConfigError, NetdevError, OSError):
            if not may_linger:
                self.lingering.end(name)
            elif claim and claim.complete:
                # Without a complete claim, as after a failed one, VIPs that already linger are left alone.
                self.lingering.store(name, linger.lingering_vips(self.config(), claim, self.netdev.read()))

    def _moved_by_command(self, name: str) -> str:
        """Return the reason to record for a release during a planned move; empty if no move is running."""
        with contextlib.suppress(OSError):
            if self.state.is_locked(MOVING + name):
                return str((self.state.read(HANDING_OVER + name) or {}).get("reason", "a planned move"))
        return ""

    def monitor(self, name: str, repair: bool) -> Result:
        """Check that the claimed VIPs are on this node's interfaces. The cloud's API is not called.

        repair: add a missing address again if its interface is up.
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
                    # Decide again under the lock: its previous owner may have changed the claim or the interfaces.
                    decision = self._decide_monitor(name, self.state.claim(name), self.interfaces(), repair, probe=True)
                    self.netdev.change(self.interfaces() or [], decision.add)
                    result = self.unless_released(name, lock, Result(decision.outcome, decision.reason))
                    if decision.add:
                        self.announce(name)
            except BusyError:
                return Result(Outcome.SUCCESS)
            except (NetdevError, OSError) as error:
                result = Result(Outcome.FAILED, f"{decision.reason}, which failed: {error}")
        if decision.add or (result.reason and result.outcome is not Outcome.SUCCESS):
            self.log_result(Operation.MONITOR, name, result, began, {})
        if repair and result.outcome is Outcome.FAILED:
            record_failure(self.state, name, result.reason)
        return result

    def apply(self, name: str, seconds: float) -> Result:
        """Apply a changed configuration to a held group: claim added VIPs, release removed ones, and keep the rest.

        Problems do not fail the operation, because the group is in use. A VIP that cannot be claimed stays pending, and
        the audit retries a change that could not be started. seconds: the timeout.
        """
        # Mark the change as due, because the audit must not act on the configuration alone. The file is written minutes
        # before the engine reloads, so a VIP that changes groups would be dropped before its new group serves it.
        with contextlib.suppress(OSError):
            self.state.write(APPLY_LATER + name, {})
        return self._with_lock(Operation.APPLY, name, seconds, self.apply_changes)

    def _with_lock(
        self, operation: Operation, name: str, seconds: float, work: _Work, superseded: Callable[[], str] = str
    ) -> Result:
        """Run `work` under the group's lock and a StallGuard, and log the result."""
        began = self.clock.monotonic()
        deadline = Deadline(self.clock, seconds)
        fields: Dict[str, Any] = {}
        try:
            with StallGuard(self.clock, self.stall_limit) as guard, self._wait(name, deadline, seconds / 2) as lock:
                fields["waited_ms"] = self._ms(began) or ""
                result = work(name, deadline, lambda: guard.stalled() or lock.released() or superseded(), fields)
                result = self.unless_released(name, lock, result)
                if result.outcome is Outcome.SUCCESS:
                    # A successful claim or apply is a new decision, so reset the audit's retry counts and hold-down.
                    self.state.remove(AUDITED + name)
                    self.state.remove(YIELDED + name)
        except (BusyError, ConfigError, NetdevError, OSError) as error:
            in_use = operation is Operation.APPLY and isinstance(error, BusyError)
            result = Result(Outcome.SUCCESS if in_use else Outcome.FAILED, str(error))
        return self.log_result(operation, name, result, began, fields)

    def _wait(self, name: str, deadline: Deadline, reserve: float) -> Lock:
        while True:
            try:
                return self.state.lock(name)
            except BusyError:
                if deadline.remaining() < reserve:
                    raise
            self.clock.sleep(0.1)

    def unless_released(self, name: str, lock: Lock, result: Result) -> Result:
        """Return `result`, or, if the group was released during the work, remove its VIPs and return NOT_RUNNING."""
        if not lock.released():
            return result
        self.remove_addresses(name)
        return Result(Outcome.NOT_RUNNING, lock.released())

    def _mark(self, name: str) -> None:
        # A release must never fail on this mark, which only notifies a claim that is running.
        with contextlib.suppress(OSError):
            self.state.mark_released(name)

    def remove_addresses(self, name: str) -> int:
        """Remove a group's VIPs from the interfaces, delete its claim, and return how many VIPs were present.

        VIPs that are to linger move to the loopback interface. Raises NetdevError and OSError.
        """
        vips = self._removable(
            name, decide(Operation.RELEASE, observations(self._group(name), self.state.claim(name), None)).remove
        )
        if not vips and self.state.has_claim(name):
            self.log.warning(f"release {name}: neither the claim nor the configuration can be read")
        try:
            interfaces = self.netdev.read()
        except NetdevError:
            if self.state.has_claim(name):
                raise
            # Without a claim there is nothing to remove, so a node whose `ip` command is broken can still stop the
            # group.
            return 0
        lingering = self.lingering.get(name)
        staying = {vip.address for vip in lingering.vips} if lingering else set()
        if lingering:
            self.netdev.linger(interfaces, [vip for vip in vips if vip.address in staying], lingering.seconds)
        self.netdev.change(interfaces, remove=[vip for vip in vips if vip.address not in staying])
        self.state.remove_claim(name)
        return sum(any(vip.address in i.addresses for i in interfaces) for vip in vips)

    def _removable(self, name: str, vips: Sequence[Vip]) -> Sequence[Vip]:
        """Return the VIPs that group `name` may remove: all except those now configured in another group held here.

        The engine reloads both groups at the same time, and a VIP that moves between them must stay on its interface.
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
        self,
        engine_knows: EngineKnows,
        name: str,
        deadline: Deadline,
        abort_reason: Callable[[], str],
        fields: Dict[str, Any],
    ) -> Result:
        began = self.clock.monotonic()
        config = self.config()
        group = self.withheld.exclude_from(config.group_to_start(name, engine_knows))
        fields["vips"] = len(group.vips)
        before = self.state.claim(name)
        held = before if before and before.complete else None
        interfaces = self.netdev.read()
        decision = decide(Operation.CLAIM, observations(group, before, interfaces))
        if decision.outcome is not Outcome.SUCCESS:
            return Result(decision.outcome, decision.reason)
        isolation = "" if held else isolation_reason(config, interfaces, self.state, self.clock)
        if isolation and not is_abandoned(self.cloud(config), group.vips, self.clock):
            return Result(Outcome.FAILED, f"{isolation}, so it cannot detect whether another node serves the group")
        if held is None:
            # Write an incomplete claim first, so that a release knows which addresses to remove if this process dies.
            # Keep an existing complete claim: a monitor may read it, and a release finds new VIPs in the configuration.
            self.state.write_claim(Claim(name, group.revision, False, _union(group, before), {}, {}))
        try:
            failures = self.assign_and_add(decision, interfaces, config, deadline, abort_reason, fields)
            problems = list(failures.failed.values())
            if not config.exclusive and abort_reason():
                # A plain network has no API request that a cancellation could suppress, so fail the claim here.
                problems.append(abort_reason())
            if not problems:
                if decision.remove:
                    self.netdev.change(self.netdev.read(), remove=self._removable(name, decision.remove))
                since = dict.fromkeys([vip.address for vip in group.vips], self.clock.now())
                arrived = held.held_since() if held else {}
                self.state.write_claim(Claim(name, group.revision, True, group.vips, failures.missing, since, arrived))
                fields["problem"] = _pending(failures.missing)
                self.lingering.store(name, None)
                if not config.exclusive:
                    self.announce(name, _ANNOUNCE_SECONDS)
                record_evidence(self.state, self.clock, OF_CLAIM + name)
                return Result(Outcome.SUCCESS)
        except (NetdevError, OSError) as error:
            problems = [str(error)]
        # A cancelled claim says nothing about this node, unless it had been failing for a while.
        lasting_error = fields.get("first_error") if self.clock.monotonic() - began >= _LASTING_SECONDS else ""
        cause = lasting_error if abort_reason() else "; ".join(problems)
        if cause and held is None:
            # A node that was cut off for some seconds elects itself, and cancels its claim when it is back.
            earlier = self.evidence(OF_CLAIM + name)
            is_transient = earlier.is_transient if earlier and earlier.problem else bool(abort_reason())
            record_evidence(self.state, self.clock, OF_CLAIM + name, cause, is_transient=is_transient)
        try:
            if held is None:
                # Restore the remaining time of lingering VIPs, because the cloud may still deliver them here.
                self.lingering.store(name, self.lingering.get(name, began))
                self.remove_addresses(name)
            else:
                # Remove only the new VIPs. The VIPs of the earlier claim are in use.
                kept = {vip.address for vip in held.vips}
                self.netdev.change(self.netdev.read(), remove=[vip for vip in group.vips if vip.address not in kept])
        except (NetdevError, OSError) as error:
            problems.append(str(error))
        return Result(Outcome.FAILED, "; ".join(problems))

    def apply_changes(
        self, name: str, deadline: Deadline, abort_reason: Callable[[], str], fields: Dict[str, Any]
    ) -> Result:
        claim = self.state.claim(name)
        if claim is None or not claim.complete:
            return Result(Outcome.NOT_RUNNING, f"group {name} is not claimed on this node: nothing to reload")
        try:
            config = self.config()
            group = self.withheld.exclude_from(config.group(name))
            interfaces = self.netdev.read()
        except (ConfigError, NetdevError) as error:
            return Result(Outcome.SUCCESS, f"nothing is changed: {error}")
        decision = decide(Operation.APPLY, observations(group, claim, interfaces))
        # Retry the VIPs that were missing in the cloud. They stay on their interfaces even if the retry fails.
        retried = tuple(vip for vip in claim.vips if vip.address in claim.pending and any(map(vip.is_same, group.vips)))
        requested = decision.assign + retried
        failures = self.assign_and_add(
            decision._replace(assign=requested), interfaces, config, deadline, abort_reason, fields
        )
        gone = [vip for vip in decision.assign if vip.address in failures.failed]
        left_out = {vip.address for vip in gone} | {vip.address for vip, _reason in decision.refused}
        pending = {**{vip.address: reason for vip, reason in decision.refused}, **failures.failed, **failures.missing}
        # Remove the failed and dropped VIPs before writing the new claim. Until then, the old claim and the
        # configuration together list every address that a release has to remove.
        dropped = self._removable(name, decision.remove)
        self.netdev.change(self.netdev.read(), remove=[*gone, *dropped])
        self._write_applied_claim(group, claim, [vip for vip in group.vips if vip.address not in left_out], pending)
        self._record_vip_events(name, requested, failures)
        self.state.remove(APPLY_LATER + name)
        if not config.exclusive and decision.assign and not abort_reason():
            self.announce(name, _ANNOUNCE_SECONDS)
        fields.update(vips=len(decision.assign), removed=len(dropped) or "")
        if pending != claim.pending:
            fields["problem"] = _pending(pending)
        return Result(Outcome.SUCCESS)

    def _write_applied_claim(self, group: Group, before: Claim, held: Sequence[Vip], pending: Dict[str, str]) -> None:
        """Store the claim that results from apply(). Unchanged VIPs keep their timestamps."""
        now = self.clock.now()
        known = {vip.address: vip for vip in before.vips}
        since = {v.address: before.since.get(v.address, now) if v.is_same(known.get(v.address)) else now for v in held}
        self.state.write_claim(
            Claim(group.name, group.revision, True, tuple(held), pending, since, before.held_since())
        )

    def assign_and_add(
        self,
        decision: Decision,
        interfaces: Sequence[Interface],
        config: Config,
        deadline: Deadline,
        abort_reason: Callable[[], str],
        fields: Dict[str, Any],
    ) -> ClaimFailures:
        """Assign the decided VIPs in the cloud and add them to the interfaces, in parallel. Return the failures.

        fields: receives timings, retries and request IDs for the log line.
        """
        began = self.clock.monotonic()
        results: Dict[str, AssignResult] = {}
        broken: List[str] = []

        def done(result: AssignResult) -> None:
            results[result.vip.address] = result

        def attempt_failed(error: str) -> None:
            if "first_error" not in fields and not abort_reason():
                fields["first_error"] = error
                self.log.warning(f"an attempt to claim has failed: {error}")

        def assign() -> None:
            try:
                client = self.cloud(config)
                client.attempt_failed = attempt_failed
                client.assign(decision.assign, deadline, done, lambda: abort_reason() or "".join(broken))
            except (ConfigError, OSError) as error:
                broken.append(str(error))
            fields["cloud_ms"] = self._ms(began)

        calls = crash.start_thread(assign, broken.append) if decision.assign else None
        try:
            self.netdev.change(interfaces, decision.add)
        except NetdevError as error:
            # This cancels the cloud requests not yet sent: a VIP that this node cannot configure should stay where it
            # is.
            broken.append(str(error))
        fields["interfaces_ms"] = self._ms(began)
        if calls:
            calls.join()
        moved = [results[vip.address] for vip in decision.assign if vip.address in results]
        fields["retries"] = sum(max(0, result.attempts - 1) for result in moved) or ""
        # Log only one retried error: fifty rate-limited calls would fill the line with the same text.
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
        return ClaimFailures(
            problems, {r.vip.address: r.missing for r in moved if r.missing and r.vip.address not in problems}
        )

    def _why_to_yield(self, claim: Claim, interfaces: Sequence[Interface]) -> str:
        """Return a reason to release if this node's address has changed in a plain network and a peer has taken over.

        The engine cannot end this split brain, and an audit would pick the winner by the nodes' names.
        """
        own = {address for interface in interfaces for address in interface.addresses}
        config = self._non_exclusive_config() if any(v.primary and v.primary not in own for v in claim.vips) else None
        lost = lost_address(config, interfaces) if config else None
        if config and lost and lost.new and is_taken_over(self.cloud(config), claim.vips, self.clock):
            return f"{lost}, and another node has taken the group over"
        return ""

    def _announce_new_macs(self, claim: Claim, interfaces: Sequence[Interface]) -> None:
        """Announce the VIPs again if a bond or bridge has changed its MAC address, to update stale ARP caches."""
        vips = [vip for vip in claim.vips if vip.primary]
        macs = sorted({link.mac for link in (find(interfaces, vip) for vip in vips) if link})
        announced = (self.state.read(_MACS + claim.group) if vips else None) or {
            "macs": sorted({vip.mac for vip in vips})
        }
        if macs != announced.get("macs"):
            self.announce(claim.group)
            with contextlib.suppress(OSError):
                self.state.write(_MACS + claim.group, {"macs": macs})

    def _decide_monitor(
        self,
        name: str,
        claim: Optional[Claim],
        interfaces: Optional[List[Interface]],
        repair: bool,
        probe: bool = False,
    ) -> Decision:
        """Decide what the monitor does. probe: before restoring a missing VIP, probe whether another node has it."""
        # Compare with a complete claim only: the configuration may contain changes that are not applied yet.
        group = None if claim and claim.complete else self._group(name)
        seen = observations(group, claim, interfaces)
        interrupted = claim is not None and not claim.complete
        decision = decide(Operation.MONITOR, seen, interrupted=interrupted, repair=repair)
        config = self._non_exclusive_config() if probe and decision.add else None
        if config is None:
            return decision
        located = self.cloud(config).locate(decision.add, Deadline(self.clock, _PROBE_SECONDS))
        seen = tuple(s._replace(cloud=located[s.vip.address].presence) if s.vip in decision.add else s for s in seen)
        return decide(Operation.MONITOR, seen, interrupted=interrupted, repair=repair, exclusive=False)

    def interfaces(self) -> Optional[List[Interface]]:
        try:
            return self.netdev.read()
        except NetdevError as error:
            self.log.warning(f"the interfaces cannot be read: {error}")
            return None

    def _group(self, name: str) -> Optional[Group]:
        """Return the configured group; None if it does not exist or the configuration cannot be read."""
        try:
            return self.config().group(name)
        except ConfigError:
            return None

    def _ms(self, began: float) -> int:
        return round((self.clock.monotonic() - began) * 1000)

    def log_result(
        self, operation: Operation, name: str, result: Result, began: float, fields: Dict[str, Any]
    ) -> Result:
        """Log an operation's result, update the claim statistics, and return the result."""
        fields = dict({"vips": "", "total_ms": self._ms(began), "problem": result.reason}, **fields)
        # The first error has had a line of its own.
        fields.pop("first_error", None)
        self.log.decision(operation.value, name, result.outcome.name.lower(), **fields)
        if operation is Operation.CLAIM:
            self._count(name, result.outcome.name.lower(), fields["total_ms"] / 1000)
        return result

    def _count(self, name: str, outcome: str, seconds: float) -> None:
        """Update the group's claim statistics since boot: the count and the total duration for each outcome."""
        counted = self.state.read(CLAIMS + name) or {}
        number, total = counted.get(outcome, (0, 0.0))
        with contextlib.suppress(OSError):
            self.state.write(CLAIMS + name, dict(counted, **{outcome: (number + 1, total + seconds)}))


def observations(
    group: Optional[Group], claim: Optional[Claim], interfaces: Optional[Sequence[Interface]]
) -> Tuple[Observation, ...]:
    """Return the interface state of every configured or claimed VIP. The cloud location is left UNKNOWN."""
    wanted = {vip.address: vip for vip in group.vips} if group else {}
    claimed = {vip.address: vip for vip in claim.vips} if claim and claim.complete else {}
    seen = []
    for vip in _union(group, claim):
        local, link = observe(interfaces, vip)
        same = (vip.is_same(wanted.get(vip.address)), vip.is_same(claimed.get(vip.address)))
        seen.append(Observation(vip, *same, Presence.UNKNOWN, local, link))
    return tuple(seen)


def _union(group: Optional[Group], claim: Optional[Claim]) -> Tuple[Vip, ...]:
    """Return the configured VIPs, plus the claimed VIPs that are no longer configured."""
    wanted = group.vips if group else ()
    addresses = {vip.address for vip in wanted}
    return wanted + tuple(vip for vip in (claim.vips if claim else ()) if vip.address not in addresses)


def _pending(reasons: Dict[str, str]) -> str:
    return "; ".join("pending: " + reason for reason in reasons.values())


def _explain(result: AssignResult) -> str:
    # `attempts` is 0 for a call that was still running at the deadline.
    effort = f" after {result.attempts} attempts in {result.seconds:.1f} s" if result.attempts else ""
    return f"{result.vip.address} not claimed{effort}: {result.error}"
