# SPDX-License-Identifier: GPL-3.0-or-later
"""The audit: compare this node's claim with the cloud, and then take VIPs back or give the group up."""

import contextlib
from typing import Any, Callable, Dict, List, Optional, Sequence, Set, Tuple

from cloudvip.base import crash
from cloudvip.base.clock import Deadline, StallGuard
from cloudvip.base.config import Config
from cloudvip.base.model import (
    SPLIT_HOLD_DOWN,
    TAKE_BACK_HOLD_DOWN,
    Claim,
    Decision,
    Operation,
    Outcome,
    Presence,
    Vip,
    decide,
)
from cloudvip.base.netdev import NetdevError
from cloudvip.base.state import BusyError
from cloudvip.clouds.driver import Location
from cloudvip.core import events
from cloudvip.core.locations import ClaimLocations, locate_claimed
from cloudvip.core.mover import APPLY_LATER, AUDITED, HAS_FENCED, YIELDED, ClaimFailures, Mover, Result, observations

# Seconds: the minimum interval between audits, the maximum random delay before an audit, and an audit's timeout.
_MIN_INTERVAL = 30.0
_JITTER = 3.0
_TIMEOUT = 10.0
# Seconds for which the VIPs are announced again after an audit has found a second holder. This lasts until the next
# audit of either node.
_CONTEST = 75.0
# Key in the audit's state file: the time since which possibly stale reads have shown the group on another node.
_DOUBTED = "doubted"
# Key in the audit's state file: a message that names the VIPs which are left to another machine for a while.
_GIVEN_UP = "given_up"
# Key in the audit's state file: a take-back has failed, so the next audit does not wait for a slow cloud's interval.
_RETRY = "retry"

_Split = Callable[[], Dict[str, int]]


def audit(
    mover: Mover, name: str, seconds: float, repair: bool, split: _Split = dict, may_be_split: bool = False
) -> Result:
    """Run Mover.monitor(), and then compare the claim with the cloud. An unreachable cloud is not a failure.

    seconds: the timeout. split: see Mover.claim().
    repair: this is the engine's recurring audit, which is rate-limited. It takes back single VIPs that were moved away,
    gives the group up if all were, and finishes an incomplete Mover.apply().
    may_be_split: the engine cannot detect a split brain, so the caller has to check is_in_doubt() afterwards.
    """
    local = mover.monitor(name, repair)
    if local.outcome is not Outcome.SUCCESS:
        return local
    if not repair:
        claim = mover.state.claim(name)
        if claim is None or not claim.complete:
            return local
        locations = locate_claimed(mover, claim, Deadline(mover.clock, min(seconds, _TIMEOUT)))
        decision = _decide(mover, claim, locations, None)
        return Result(decision.outcome, decision.reason)
    last = mover.state.read(AUDITED + name)
    if last:
        interval = _MIN_INTERVAL if last.get(_RETRY) else mover.pace("audit_interval", _MIN_INTERVAL)
        if 0 <= mover.clock.now() - last.get("at", 0.0) < interval:
            return local
        # The jitter keeps clusters that were started together from calling the API at once. The first audit after a
        # claim is not delayed, because the cluster starts nothing else until that audit has ended.
        mover.clock.sleep(mover.clock.uniform(0.0, min(_JITTER, seconds / 4)))
    try:
        lock = mover.state.lock(name)
    except (BusyError, OSError):
        return local
    with lock, StallGuard(mover.clock, mover.stall_limit) as guard:
        result, claim = Result(Outcome.SUCCESS), mover.state.claim(name)
        try:
            if claim and claim.complete:
                result = _RepairingAudit(mover, claim, seconds, split, may_be_split).run(
                    lambda: guard.stalled() or lock.released()
                )
            return mover.unless_released(name, lock, result)
        except (NetdevError, OSError) as error:
            return Result(Outcome.FAILED, str(error))
        except Exception as error:
            # Do not fail over for an internal error: the addresses are in place, and the next node has the same bug.
            return mover.unless_released(name, lock, Result(Outcome.SUCCESS, crash.report(error)))


def _decide(mover: Mover, claim: Claim, locations: ClaimLocations, no_reclaim: Optional[Set[str]]) -> Decision:
    """Decide what the audit does. no_reclaim: the addresses not to take back now; None for a read-only audit."""
    free, foreign = locations.unclaimed(claim), locations.foreign()
    seen = [
        s._replace(
            cloud=place.presence,
            maybe_stale=place.maybe_stale or place.partly,
            gone=place.gone,
            unclaimed=s.vip.address in free,
            foreign=s.vip.address in foreign,
        )
        for s in observations(None, claim, mover.interfaces())
        for place in [locations.places[s.vip.address]]
    ]
    repair, leave = no_reclaim is not None, no_reclaim or ()
    return decide(Operation.AUDIT, seen, repair=repair, no_reclaim=leave, exclusive=locations.exclusive)


class _RepairingAudit:
    """One audit that may repair: query the cloud, and act on the response. The caller holds the group's lock."""

    def __init__(self, mover: Mover, claim: Claim, seconds: float, split: _Split, may_be_split: bool) -> None:
        self._mover, self._claim, self._name = mover, claim, claim.group
        self._split, self._may_be_split = split, may_be_split
        self._began, self._now = mover.clock.monotonic(), mover.clock.now()
        # Keep the audit short: the cluster runs one operation of a group at a time, so a stop has to wait for it.
        self._deadline = Deadline(mover.clock, min(seconds, _TIMEOUT))
        self._before = mover.state.read(AUDITED + claim.group) or {}
        # By address: how often the VIP was taken back, and when most recently.
        self._counts: Dict[str, Any] = self._before.get("reclaims", {})
        self._fields: Dict[str, Any] = {}
        self._is_new = False
        self._given_up = ""

    def run(self, abort_reason: Callable[[], str]) -> Result:
        """Audit the group, repair what can be repaired, and store the findings. Raises NetdevError and OSError."""
        mover, claim, name = self._mover, self._claim, self._name
        locations = locate_claimed(mover, claim, self._deadline)
        config = locations.config
        # A stale read looks the same as a takeover by another node. Claiming again is harmless after a stale read, but
        # in a split brain the two halves would take the group in turns. Waiting is safe in both cases.
        is_waiting = locations.is_unconfirmed_takeover(claim) and (self._may_be_split or bool(self._unreachable()))
        no_reclaim = self._not_to_reclaim(locations)
        decision = _decide(mover, claim, locations, set(locations.places) if is_waiting else no_reclaim)
        taken = self._taken(locations)
        contested = ", ".join(sorted(no_reclaim & taken.keys()))
        if contested:
            minutes = TAKE_BACK_HOLD_DOWN / 60
            self._given_up = f"another machine keeps taking {contested}; taken back once in {minutes:.0f} min"
        events.record_loss(mover.state, mover.clock, events.TAKEN, name, taken)
        if decision.remove:
            return self._give_up_group(locations, decision.reason)
        unmoved = ClaimFailures({}, {})
        if config and decision.assign:
            unmoved = mover.assign_and_add(
                decision._replace(add=()), [], config, self._deadline, abort_reason, self._fields
            )
            if (
                locations.existing().keys()
                <= (locations.unclaimed(claim) | locations.foreign()) & unmoved.failed.keys()
            ):
                # No node serves any VIP of the group and this node cannot claim one, so let another node try.
                return self._give_up_group(locations, "; ".join(unmoved.failed.values()))
        places = self._count_reclaims(locations, decision.assign, unmoved)
        self._is_new = self._record_pending(places)
        problems = [*locations.unknown(), *unmoved.failed.values(), *(place.missing for place in places.values())]
        # Retry pending changes only while the cloud delivers a VIP here, or two holders would take the group in turns.
        presences = {place.presence for place in places.values() if not place.gone}
        if config and (Presence.HERE in presences or not presences) and _has_pending_work(mover, claim, config):
            try:
                mover.apply_changes(name, self._deadline, abort_reason, self._fields)
            except NetdevError as error:
                problems.append(str(error))
        if not locations.exclusive and not abort_reason():
            # Announce the VIPs again, for the neighbours' caches and so that a second holder's audit detects this node.
            mover.announce(name, _CONTEST if any(place.contested for place in places.values()) else 0.0)
        return self._finish(decision, places, problems, locations.rivals(), is_waiting)

    def _unreachable(self) -> Dict[str, int]:
        """Return the unreachable nodes, which may hold the group too. Empty if this node has recently fenced a node."""
        fenced = (self._mover.state.read(HAS_FENCED) or {}).get("at", 0.0)
        return {} if 0 <= self._now - fenced < SPLIT_HOLD_DOWN else self._split()

    def _not_to_reclaim(self, locations: ClaimLocations) -> Set[str]:
        """Return the addresses not to take back now: they were taken back recently, or are in another group."""
        found = {
            address for address, (_count, last) in self._counts.items() if 0 <= self._now - last < TAKE_BACK_HOLD_DOWN
        }
        # No hold-down applies after a stale read, where a claim is harmless, or to the part of a VIP that a peer has
        # kept, which nothing else would bring back. A route that leads out of the cluster is deliberate.
        found -= {
            address
            for address, place in locations.places.items()
            if place.maybe_stale or (place.partly and locations.is_with_peer(place))
        }
        found -= locations.unclaimed(self._claim)
        # A VIP that is moving to another group belongs to that group, whose holder may apply the change first.
        return found | locations.of_other_groups(self._name)

    def _taken(self, locations: ClaimLocations) -> Dict[str, str]:
        """Return, by address, a message that names the new owner of each VIP that was moved away from this node."""
        config = locations.config
        if config is None or not config.exclusive:
            return {}
        explained = locations.of_other_groups(self._name) | locations.recreated(self._claim)
        return {
            address: f"the cloud delivers {address} to {config.node_name(place.owner)}"
            for address, place in locations.existing().items()
            if place.presence is Presence.ELSEWHERE and address not in explained
            # A stale read shows the previous holder. In the first audit after a claim, it may show any owner.
            if not place.unconfirmed or (self._before and not locations.is_with_peer(place))
        }

    def _give_up_group(self, locations: ClaimLocations, reason: str) -> Result:
        mover, name = self._mover, self._name
        self._fields["vips"] = mover.remove_addresses(name)
        split = self._unreachable() if any(map(locations.is_with_peer, locations.existing().values())) else {}
        mover.state.write(YIELDED + name, {"at": self._before.get(_DOUBTED, self._now), "split": split})
        events.record_event(mover.state, mover.clock, events.GAVE_UP, name, len(self._claim.vips), reason)
        return mover.log_result(Operation.AUDIT, name, Result(Outcome.NOT_RUNNING, reason), self._began, self._fields)

    def _count_reclaims(
        self, locations: ClaimLocations, reclaimed: Sequence[Vip], unmoved: ClaimFailures
    ) -> Dict[str, Location]:
        """Count the successful take-backs, and return the location of every VIP after them."""
        places, free = dict(locations.places), locations.unclaimed(self._claim)
        for address in (vip.address for vip in reclaimed if vip.address not in unmoved.failed):
            # The hold-down slows a fight with another owner, so it does not apply to unassigned addresses.
            if address not in free:
                self._counts[address] = [self._counts.get(address, [0])[0] + 1, self._now]
            places[address] = Location(Presence.HERE, missing=unmoved.missing.get(address, ""))
        return places

    def _record_pending(self, places: Dict[str, Location]) -> bool:
        """Record the missing cloud objects in the claim and the history. Return whether the pending VIPs changed."""
        mover, claim = self._mover, self._claim
        # Right after a claim, a stale read may report an object as missing although the claim has found it.
        missing = {
            a: place.missing for a, place in places.items() if place.missing and (self._before or not place.unconfirmed)
        }
        served = [a for a, place in places.items() if place.presence is Presence.HERE and not place.missing]
        pending = {a: reason for a, reason in {**claim.pending, **missing}.items() if a not in served}
        if pending != claim.pending:
            with contextlib.suppress(OSError):
                mover.state.write_claim(claim._replace(pending=pending))
        events.record_loss(mover.state, mover.clock, events.MISSING, self._name, missing)
        events.record_restored(mover.state, mover.clock, self._name, served)
        return pending != claim.pending

    def _finish(
        self, decision: Decision, places: Dict[str, Location], problems: List[str], rivals: List[str], is_waiting: bool
    ) -> Result:
        """Log the audit if it has acted or its findings have changed, and write the findings to the state file."""
        mover, name, before = self._mover, self._name, self._before
        result = Result(decision.outcome, decision.reason)
        cloud = {address: place.presence.value for address, place in places.items()}
        problem = "; ".join(filter(None, [decision.reason, self._given_up, *problems, *rivals]))
        is_new = _log_key(cloud, rivals) != _log_key(before.get("cloud", {}), before.get("rivals", []))
        is_new = is_new or self._given_up != before.get(_GIVEN_UP, "")
        if decision.assign or "problem" in self._fields or is_new or self._is_new:
            fields = dict(self._fields, vips=len(self._claim.vips), problem=problem)
            mover.log_result(Operation.AUDIT, name, result, self._began, fields)
        seen = {"at": self._now, "cloud": cloud, "problem": problem, "reclaims": self._counts}
        if rivals:
            seen["rivals"] = rivals
        if self._given_up:
            seen[_GIVEN_UP] = self._given_up
        if any(places[vip.address].presence is not Presence.HERE for vip in decision.assign):
            seen[_RETRY] = True
        if is_waiting:
            seen[_DOUBTED] = before.get(_DOUBTED, self._now)
        try:
            mover.state.write(AUDITED + name, seen)
        except OSError as error:
            mover.log.warning(f"audit {name}: the result cannot be stored: {error}")
        return result


def is_in_doubt(mover: Mover, name: str) -> bool:
    """Return whether the last audit saw a possibly stale takeover of the group, and has chosen to wait."""
    return _DOUBTED in (mover.state.read(AUDITED + name) or {})


def given_up(mover: Mover, name: str) -> str:
    """Return a message that names the VIPs which the audit leaves to another machine for now; empty if none."""
    return str((mover.state.read(AUDITED + name) or {}).get(_GIVEN_UP, ""))


def _has_pending_work(mover: Mover, claim: Claim, config: Config) -> bool:
    """Return whether Mover.apply() has work left: it did not finish, or it could not claim a new VIP."""
    if mover.state.read(APPLY_LATER + claim.group) is not None:
        return True
    group = config.groups.get(claim.group)
    # A claimed VIP whose cloud object is missing is not retried until a read shows the object again.
    is_left_out = bool(claim.pending.keys() - {vip.address for vip in claim.vips})
    return is_left_out and group is not None and group.revision == claim.revision


def _log_key(cloud: Dict[str, str], rivals: Sequence[str]) -> Tuple[bool, List[str], Sequence[str]]:
    """Return the summary whose change makes an audit log a line. An API outage is so logged only once."""
    return "unknown" in cloud.values(), sorted(a for a, presence in cloud.items() if presence == "elsewhere"), rivals
