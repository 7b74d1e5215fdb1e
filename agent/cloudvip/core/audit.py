# SPDX-License-Identifier: GPL-3.0-or-later
"""The audit: compare this node's claim with the cloud, and then take VIPs back or give the group up."""

from typing import Any, Callable, Container, Dict, List, Optional, Sequence, Set, Tuple

from cloudvip.base import crash
from cloudvip.base.clock import Deadline, StallGuard
from cloudvip.base.config import Config, ConfigError
from cloudvip.base.model import (
    SPLIT_HOLD_DOWN,
    TAKE_BACK_HOLD_DOWN,
    Cause,
    Claim,
    Decision,
    Group,
    Operation,
    Outcome,
    Pending,
    Presence,
    Result,
    Vip,
    decide_audit,
)
from cloudvip.base.netdev import NetdevError, observations
from cloudvip.base.state import APPLY_LATER, AUDITED, HAS_FENCED, MEMBERSHIP, BusyError
from cloudvip.core import events
from cloudvip.core.locations import ClaimLocations, locate_claimed
from cloudvip.core.mover import Mover
from cloudvip.core.node import ANNOUNCE_SECONDS
from cloudvip.core.reconcile import LONG_CALL, Results, Work, commit, describe, reconcile, record_pending, updated
from cloudvip.core.record import HoldDown
from cloudvip.core.release import remove_addresses, unless_released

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
# The causes of the pending VIPs that an audit claims again. A missing object waits until a read shows it.
_RETRIED = (Cause.REFUSED, Cause.NO_ANSWER, Cause.NEW)

_Split = Callable[[], Dict[str, int]]


def audit(
    mover: Mover, name: str, seconds: float, repair: bool, split: _Split = dict, may_be_split: bool = False
) -> Result:
    """Run Mover.monitor(), and then compare the claim with the cloud. An unreachable cloud is not a failure.

    seconds: the timeout. split: see Mover.claim().
    repair: this is the engine's recurring audit, which is rate-limited. It takes back single VIPs that were moved away,
    gives the group up if all were, retries the pending ones, and finishes an incomplete Mover.apply().
    may_be_split: the engine cannot detect a split brain, so the caller has to check is_in_doubt() afterwards.
    """
    local = mover.monitor(name, repair)
    if local.outcome is not Outcome.SUCCESS:
        return local
    if not repair:
        claim = mover.state.held(name)
        if claim is None:
            return local
        locations = locate_claimed(mover, claim, Deadline(mover.clock, min(seconds, _TIMEOUT)))
        decision = _decide(claim, locations.of(claim.assigned()), ())
        return Result(decision.outcome, decision.reason)
    last = mover.state.read(AUDITED + name)
    if last:
        if 0 <= mover.clock.now() - last.get("at", 0.0) < mover.pace("audit_interval", _MIN_INTERVAL):
            return local
        # The jitter keeps clusters that were started together from calling the API at once. The first audit after a
        # claim is not delayed, because the cluster starts nothing else until that audit has ended.
        mover.clock.sleep(mover.clock.uniform(0.0, min(_JITTER, seconds / 4)))
    # Keep the audit short: the cluster runs one operation of a group at a time, so a stop has to wait for it.
    return _repair(mover, name, min(seconds, _TIMEOUT), split, may_be_split)


def retry(mover: Mover, name: str, split: _Split = dict, may_be_split: bool = False) -> Result:
    """Audit a group at once, with the time for a claim. Engines do so while State.needs_retry()."""
    return _repair(mover, name, _TIMEOUT + mover.pace("claim_timeout", LONG_CALL), split, may_be_split)


def audit_now(mover: Mover, name: str, seconds: float, split: _Split) -> Result:
    """Audit a group at once, and repair what takes no longer than `seconds`."""
    return _repair(mover, name, seconds, split, False)


def _repair(mover: Mover, name: str, seconds: float, split: _Split, may_be_split: bool) -> Result:
    result = Result(Outcome.SUCCESS)
    try:
        lock = mover.state.lock(name)
    except (BusyError, OSError):
        return result
    with lock, StallGuard(mover.clock, mover.stall_limit) as guard:
        claim = mover.state.held(name)
        work = Work(Deadline(mover.clock, seconds), str, {})
        try:
            if claim:
                work = work._replace(abort_reason=lambda: guard.stalled() or lock.released())
                result = _RepairingAudit(mover, claim, work, split, may_be_split).run()
            return unless_released(mover, name, lock, result)
        except (NetdevError, OSError) as error:
            return Result(Outcome.FAILED, str(error))
        except Exception as error:
            # Do not fail over for an internal error: the addresses are in place, and the next node has the same bug.
            return unless_released(mover, name, lock, Result(Outcome.SUCCESS, crash.report(error)))


def _decide(claim: Claim, assigned: ClaimLocations, no_reclaim: Container[str]) -> Decision:
    """Decide what the audit does, given the locations of Claim.assigned(). no_reclaim: see decide_audit()."""
    free = assigned.unclaimed(claim)
    foreign = assigned.foreign()
    seen = [
        s._replace(
            cloud=place.presence,
            maybe_stale=place.maybe_stale or place.partly,
            gone=place.gone,
            unclaimed=s.vip.address in free,
            foreign=s.vip.address in foreign,
        )
        for s in observations(None, claim, None)
        for place in filter(None, [assigned.places.get(s.vip.address)])
    ]
    return decide_audit(seen, no_reclaim, assigned.exclusive)


class _RepairingAudit:
    """One audit that may repair: query the cloud, and act on the response. The caller holds the group's lock."""

    def __init__(self, mover: Mover, claim: Claim, work: Work, split: _Split, may_be_split: bool) -> None:
        self._mover = mover
        self._claim = claim
        self._name = claim.group
        self._work = work
        self._split = split
        self._may_be_split = may_be_split
        self._now = mover.clock.monotonic()
        self._date = mover.clock.now()
        self._before = mover.state.read(AUDITED + claim.group) or {}
        # By address: how often the VIP was taken back, and when most recently.
        self._counts: Dict[str, Any] = self._before.get("reclaims", {})
        self._given_up = ""
        self._is_frozen: Optional[bool] = False
        # Read before the cloud, so that a later change is never taken for audited.
        self._membership = mover.membership()

    def run(self) -> Result:
        """Audit the group, repair what can be repaired, and store the findings. Raises NetdevError and OSError."""
        mover = self._mover
        claim = self._claim
        name = self._name
        work = self._work
        locations = locate_claimed(mover, claim, Deadline(mover.clock, min(work.deadline.remaining(), _TIMEOUT)))
        assigned = locations.of(claim.assigned())
        # A stale read looks the same as a takeover by another node. Claiming again is harmless after a stale read, but
        # in a split brain the two halves would take the group in turns. Waiting is safe in both cases.
        is_waiting = assigned.is_unconfirmed_takeover(claim) and (self._may_be_split or bool(self._unreachable()))
        no_reclaim = self._not_to_reclaim(assigned)
        self._is_frozen = mover.is_frozen()
        left_alone = assigned.places if is_waiting or self._is_frozen else no_reclaim | self._of_majority(assigned)
        decision = _decide(claim, assigned, left_alone)
        taken = self._taken(assigned)
        contested = ", ".join(sorted(no_reclaim & taken.keys()))
        if contested:
            minutes = TAKE_BACK_HOLD_DOWN / 60
            self._given_up = f"another machine keeps taking {contested}; taken back once in {minutes:.0f} min"
        events.record_loss(mover.state, mover.clock, events.TAKEN, name, taken)
        self._remember(locations)
        if decision.outcome is Outcome.NOT_RUNNING:
            return self._give_up_group(assigned, decision.reason)
        group, results = self._reconcile(locations, decision.assign)
        new = updated(claim, group, results, mover.clock.now())
        failed = new.failed().keys() & {vip.address for vip in decision.assign}
        if failed and assigned.existing().keys() <= (assigned.unclaimed(claim) | assigned.foreign()) & failed:
            # No node serves any VIP of the group and this node cannot claim one, so let another node try.
            return self._give_up_group(assigned, describe(new.pending))
        if (new.revision, new.vips, new.pending) != (claim.revision, claim.vips, claim.pending):
            work.fields["removed"] = commit(mover, new) or ""
        if locations.config and new.revision == locations.config.groups.get(name, group).revision:
            mover.state.remove(APPLY_LATER + name)
        record_pending(mover, new, results)
        # The hold-down slows a fight with another owner, so it does not apply to unassigned addresses.
        for address in {vip.address for vip in decision.assign} - failed - assigned.unclaimed(claim):
            self._counts[address] = [self._counts.get(address, [0])[0] + 1, self._now]
        if not locations.exclusive and not work.abort_reason():
            # Announce the VIPs again, for the neighbours' caches and so that a second holder's audit detects this node.
            seconds = ANNOUNCE_SECONDS if new.since != claim.since else 0.0
            mover.announce(name, _CONTEST if any(place.contested for place in assigned.places.values()) else seconds)
        self._finish(decision, locations, new, results, is_waiting)
        return Result(decision.outcome, decision.reason)

    def _of_majority(self, locations: ClaimLocations) -> Set[str]:
        """Return the addresses that a majority may have, if this node does not know whether it has quorum."""
        if self._is_frozen is not None:
            return set()
        places = locations.places.items()
        return {a for a, place in places if place.presence is Presence.UNKNOWN or locations.is_with_peer(place)}

    def _remember(self, locations: ClaimLocations) -> None:
        """Store which VIPs the cloud delivers here, for a claim during a later outage of its API."""
        file = self._mover.record(self._name)
        places = locations.places.items()
        file.forget_delivery({a for a, p in places if p.presence is Presence.ELSEWHERE and not p.maybe_stale})
        here = {address for address, place in places if place.presence is Presence.HERE}
        file.store_delivery(here.difference(file.read().delivery.addresses))

    def _reconcile(self, locations: ClaimLocations, lost: Sequence[Vip]) -> Tuple[Group, Results]:
        """Take the `lost` VIPs back, and try the pending and new ones. Return the group, and all results."""
        mover = self._mover
        claim = self._claim
        config = locations.config
        work = self._work
        group = Group(claim.group, claim.revision, claim.vips)
        results = self._read_results(locations)
        vips = [*lost]
        if config is None or self._is_frozen:
            return group, results
        # Claim more only if no peer has the served VIPs, or two holders would take the group in turns.
        presences = {place.presence for place in locations.of(claim.assigned()).existing().values()}
        is_answered = any(place.presence is not Presence.UNKNOWN for place in locations.places.values())
        if lost or Presence.HERE in presences or not presences or (is_answered and Presence.ELSEWHERE not in presences):
            group = self._known_group(config, group)
            retried = {address for address, each in claim.pending.items() if each.cause in _RETRIED} - results.keys()
            retried -= locations.of_other_groups(self._name) | locations.answered_by_peers()
            retried -= self._of_majority(locations)
            again = retried.union(vip.address for vip in lost)
            vips = [
                s.vip
                for s in observations(group, claim, None)
                if s.wanted and (not s.claimed or s.vip.address in again)
            ]
        if vips:
            # A pending VIP's error has been logged before.
            work.fields.update({} if lost else {"first_error": ""})
            tried = reconcile(
                mover, config, self._name, vips, mover.netdev.read(), work._replace(patience=LONG_CALL, is_retry=True)
            )
            # A cancelled call says nothing about its VIP.
            if any(tried.values()) and work.abort_reason():
                return Group(claim.group, claim.revision, claim.vips), results
            results.update(tried)
        return group, results

    def _read_results(self, locations: ClaimLocations) -> Results:
        """Return the results that the locations show by themselves: a VIP is here, unconfirmed, or lacks an object."""
        results: Results = {}
        taken = set(self._mover.record(self._name).read().delivery.taken) - self._claim.pending.keys()
        for address, place in locations.places.items():
            if place.presence is Presence.UNKNOWN and address in taken:
                results[address] = Pending(Cause.NO_ANSWER, f"a peer has claimed it since, and {place.detail}")
            cause = self._claim.pending[address].cause if address in self._claim.pending else Cause.MISSING
            is_settled = cause is Cause.MISSING or place.gone or place.presence is Presence.HERE
            # The monitor follows the interfaces, and a new VIP may lack its own.
            if not is_settled or cause is Cause.NEW or (cause in (Cause.LINK, Cause.ADDRESS) and not place.gone):
                continue
            # Right after a claim, a stale read may report an object as missing although the claim has found it.
            if place.missing and (self._before or not place.unconfirmed):
                results[address] = Pending(Cause.MISSING, place.missing, place.gone)
            elif place.presence is Presence.HERE and not place.missing:
                results[address] = None
        return results

    def _known_group(self, config: Config, claimed: Group) -> Group:
        """Return the configured group if the engine has applied its revision, or has tried to; else `claimed`."""
        try:
            group = self._mover.withheld.exclude_from(config.group(self._name))
        except ConfigError:
            return claimed
        due = self._mover.state.read(APPLY_LATER + self._name)
        return group if due is not None or group.revision == claimed.revision else claimed

    def _unreachable(self) -> Dict[str, int]:
        """Return the unreachable nodes, which may hold the group too. Empty if this node has recently fenced a node."""
        fenced = (self._mover.state.read(HAS_FENCED) or {}).get("at", -SPLIT_HOLD_DOWN)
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
        mover = self._mover
        name = self._name
        self._work.fields["vips"] = remove_addresses(mover, name)
        # A frozen node needs no hold-down, which would only stand in the way of a forced quorum.
        may_fight = not self._is_frozen and any(map(locations.is_with_peer, locations.existing().values()))
        split = self._unreachable() if may_fight else {}
        mover.record(name).change(HoldDown, began_at=self._before.get(_DOUBTED, self._now), unreachable=split)
        events.record_event(mover.state, mover.clock, events.GAVE_UP, name, len(self._claim.vips), reason)
        result = Result(Outcome.NOT_RUNNING, reason)
        return mover.log_result(Operation.AUDIT, name, result, self._now, self._work.fields)

    def _finish(
        self, decision: Decision, locations: ClaimLocations, claim: Claim, results: Results, is_waiting: bool
    ) -> None:
        """Log the audit if it has acted or its findings have changed, and write the findings to the state file."""
        mover = self._mover
        name = self._name
        before = self._before
        rivals = locations.rivals()
        cloud = {
            a: (Presence.HERE if results.get(a, True) is None else p.presence).value
            for a, p in locations.places.items()
        }
        problems = [decision.reason, self._given_up, *locations.unknown(), describe(claim.pending), *rivals]
        problem = "; ".join(filter(None, problems))
        is_new = _log_key(cloud, rivals) != _log_key(before.get("cloud", {}), before.get("rivals", []))
        is_new = (
            is_new or self._given_up != before.get(_GIVEN_UP, "") or claim.pending.keys() != self._claim.pending.keys()
        )
        if decision.assign or is_new or claim.vips != self._claim.vips:
            fields = dict(self._work.fields, vips=len(claim.vips), problem=problem)
            mover.log_result(Operation.AUDIT, name, Result(decision.outcome, decision.reason), self._now, fields)
        seen = {"at": self._date, "cloud": cloud, "problem": problem, "reclaims": self._counts}
        seen[MEMBERSHIP] = before.get(MEMBERSHIP, self._membership) if locations.unknown() else self._membership
        if rivals:
            seen["rivals"] = rivals
        if self._given_up:
            seen[_GIVEN_UP] = self._given_up
        if is_waiting:
            seen[_DOUBTED] = before.get(_DOUBTED, self._now)
        try:
            mover.state.write(AUDITED + name, seen)
        except OSError as error:
            mover.log.warning(f"audit {name}: the result cannot be stored: {error}")


def is_in_doubt(mover: Mover, name: str) -> bool:
    """Return whether the last audit saw a possibly stale takeover of the group, and has chosen to wait."""
    return _DOUBTED in (mover.state.read(AUDITED + name) or {})


def given_up(mover: Mover, name: str) -> str:
    """Return a message that names the VIPs which the audit leaves to another machine for now; empty if none."""
    return str((mover.state.read(AUDITED + name) or {}).get(_GIVEN_UP, ""))


def _log_key(cloud: Dict[str, str], rivals: Sequence[str]) -> Tuple[bool, List[str], Sequence[str]]:
    """Return the summary whose change makes an audit log a line. An API outage is so logged only once."""
    return "unknown" in cloud.values(), sorted(a for a, presence in cloud.items() if presence == "elsewhere"), rivals
