# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether the cloud agrees with what this node has claimed, and what follows if it does not."""

import contextlib
from typing import Any, Callable, Dict, List, Optional, Sequence, Set, Tuple

from cloudvip.base import crash
from cloudvip.base.clock import Deadline, StallGuard
from cloudvip.base.config import Config
from cloudvip.base.model import (
    HOLD_DOWN,
    RECLAIMS,
    Claim,
    Decision,
    Operation,
    Outcome,
    Presence,
    Vip,
    decide,
    may_take_back,
)
from cloudvip.base.netdev import NetdevError
from cloudvip.base.state import BusyError
from cloudvip.clouds.driver import Location
from cloudvip.core import events
from cloudvip.core.answer import Answer, ask
from cloudvip.core.mover import APPLY_LATER, AUDITED, HAS_FENCED, LET_GO, Mover, Result, Unmoved, observations

# Seconds: how old an audit may be and still answer, how long one may wait before its first call and how long it works.
_FRESH = 30.0
_JITTER = 3.0
_LONGEST = 10.0
# For how many seconds an audit that has found another node with the addresses repeats that this one has them: until
# the next audit, of either node.
_CONTEST = 75.0
# In what an audit stores: since when reads that may be out of date have said that another node has the group.
_DOUBTED = "doubted"
# Key in the audit's state file: a message that names the VIPs which have reached the limit of reclaims.
_GIVEN_UP = "given_up"

_Split = Callable[[], Dict[str, int]]


def audit(
    mover: Mover, name: str, seconds: float, repair: bool, split: _Split = dict, may_be_split: bool = False
) -> Result:
    """Mover.monitor(), and whether the cloud agrees. A cloud that does not answer is unknown, and that is no failure.

    seconds: how long it may take. repair: the cluster asks, again and again: take back what was moved away in part,
    let go of what was moved away as a whole, try again what an apply() had to leave, and spare the cloud.
    split: see Mover.claim(). may_be_split: the engine cannot tell, and has to look at is_in_doubt() afterwards.
    """
    local = mover.monitor(name, repair)
    if local.outcome is not Outcome.SUCCESS:
        return local
    if not repair:
        claim = mover.state.claim(name)
        if claim is None or not claim.complete:
            return local
        answer = ask(mover, claim, Deadline(mover.clock, min(seconds, _LONGEST)))
        decision = _decide(mover, claim, answer, None)
        return Result(decision.outcome, decision.reason)
    last = mover.state.read(AUDITED + name)
    if last:
        if 0 <= mover.clock.now() - last.get("at", 0.0) < _FRESH:
            return local
        # The jitter keeps clusters that were started together from asking at once. The first audit does not wait: it
        # follows a claim, and a busy cluster starts nothing else until it has ended.
        mover.clock.sleep(mover.clock.uniform(0.0, min(_JITTER, seconds / 4)))
    try:
        lock = mover.state.lock(name)
    except (BusyError, OSError):
        return local
    with lock, StallGuard(mover.clock, mover.stall_limit) as guard:
        result, claim = Result(Outcome.SUCCESS), mover.state.claim(name)
        try:
            if claim and claim.complete:
                result = _Repair(mover, claim, seconds, split, may_be_split).run(
                    lambda: guard.stalled() or lock.released()
                )
            return mover.unless_released(name, lock, result)
        except (NetdevError, OSError) as error:
            return Result(Outcome.FAILED, str(error))
        except Exception as error:
            # The monitor has found the addresses in place, and the next node would run into the same bug.
            return mover.unless_released(name, lock, Result(Outcome.SUCCESS, crash.report(error)))


def _decide(mover: Mover, claim: Claim, answer: Answer, not_again: Optional[Set[str]]) -> Decision:
    """not_again: the addresses that are not to be taken back now; None if nothing is to be changed at all."""
    free, foreign = answer.free(claim), answer.foreign()
    seen = [
        s._replace(
            cloud=place.presence,
            doubtful=place.doubtful or place.partly,
            gone=place.gone,
            free=s.vip.address in free,
            foreign=s.vip.address in foreign,
        )
        for s in observations(None, claim, mover.interfaces())
        for place in [answer.places[s.vip.address]]
    ]
    repair, leave = not_again is not None, not_again or ()
    return decide(Operation.AUDIT, seen, repair=repair, not_again=leave, exclusive=answer.exclusive)


class _Repair:
    """What audit() does with the cloud, and with what that says. The caller has the group's lock."""

    def __init__(self, mover: Mover, claim: Claim, seconds: float, split: _Split, may_be_split: bool) -> None:
        self._mover, self._claim, self._name = mover, claim, claim.group
        self._split, self._may_be_split = split, may_be_split
        self._began, self._now = mover.clock.monotonic(), mover.clock.now()
        # The cluster runs one operation of a group at a time: a stop has to wait for an audit.
        self._deadline = Deadline(mover.clock, min(seconds, _LONGEST))
        self._before = mover.state.read(AUDITED + claim.group) or {}
        # How often each address was taken back, and when most recently.
        self._counts: Dict[str, Any] = self._before.get("reclaims", {})
        self._fields: Dict[str, Any] = {}
        self._is_new = False
        self._given_up = ""

    def run(self, may_send: Callable[[], str]) -> Result:
        """Raises NetdevError and OSError."""
        mover, claim, name = self._mover, self._claim, self._name
        answer = ask(mover, claim, self._deadline)
        config = answer.config
        # A read that is out of date and a node that has taken over look the same. To claim again does no harm in the
        # first case, but would make the two halves of a split cluster take the group in turns. To wait suits both.
        is_waiting = answer.is_doubtful_takeover(claim) and (self._may_be_split or bool(self._unreachable()))
        not_again = self._not_again(answer)
        decision = _decide(mover, claim, answer, set(answer.places) if is_waiting else not_again)
        self._given_up = self._describe_given_up(answer, not_again)
        events.note_loss(mover.state, mover.clock, events.TAKEN, name, self._taken(answer))
        if decision.remove:
            return self._let_go(answer, decision.reason)
        unmoved = Unmoved({}, {})
        if config and decision.assign:
            unmoved = mover.move(decision._replace(add=()), [], config, self._deadline, may_send, self._fields)
            if answer.existing().keys() <= (answer.free(claim) | answer.foreign()) & unmoved.failed.keys():
                # Nobody serves anything, and another node may do better.
                return self._let_go(answer, "; ".join(unmoved.failed.values()))
        places = self._after(answer, decision.assign, unmoved)
        self._is_new = self._keep_pending(places)
        problems = [*answer.unknown(), *unmoved.failed.values(), *(place.missing for place in places.values())]
        # Only as long as the cloud delivers something here: otherwise two holders would take it in turns.
        presences = {place.presence for place in places.values() if not place.gone}
        if config and (Presence.HERE in presences or not presences) and _has_pending_work(mover, claim, config):
            try:
                mover.apply_changes(name, self._deadline, may_send, self._fields)
            except NetdevError as error:
                problems.append(str(error))
        if not answer.exclusive and not may_send():
            # Another node that has them too has to hear this one in its next audit, and so have the neighbours.
            mover.announce(name, _CONTEST if any(place.contested for place in places.values()) else 0.0)
        return self._finish(decision, places, problems, answer.rivals(), is_waiting)

    def _unreachable(self) -> Dict[str, int]:
        """The nodes that may hold the group too, unseen. One that this node has switched off does not."""
        fenced = (self._mover.state.read(HAS_FENCED) or {}).get("at", 0.0)
        return {} if 0 <= self._now - fenced < HOLD_DOWN else self._split()

    def _not_again(self, answer: Answer) -> Set[str]:
        """The addresses that are not to be taken back now."""
        found = {address for address, (n, last) in self._counts.items() if not may_take_back(n, last, self._now)}
        # To claim what is here already does no harm, and nothing else would bring back what a peer has kept. But a
        # route that leads out of the cluster is somebody's decision.
        found -= {
            address
            for address, place in answer.places.items()
            if place.doubtful or (place.partly and answer.is_with_peer(place))
        }
        found -= answer.free(self._claim)
        # A VIP that changes groups is the other one's, whose holder may hear of it before this node does.
        return found | answer.of_other_groups(self._name)

    def _describe_given_up(self, answer: Answer, not_again: Set[str]) -> str:
        """Name the VIPs that are elsewhere and have reached the limit of attempts; empty if there are none."""
        addresses = [
            address
            for address, (count, _last) in sorted(self._counts.items())
            if count >= RECLAIMS and address in not_again and address in self._taken(answer)
        ]
        return f"gave up taking back {', '.join(addresses)} after {RECLAIMS} attempts" if addresses else ""

    def _taken(self, answer: Answer) -> Dict[str, str]:
        """Who has the VIPs that somebody has moved away, in words, by address."""
        config = answer.config
        if config is None or not config.exclusive:
            return {}
        explained = answer.of_other_groups(self._name) | answer.recreated(self._claim)
        return {
            address: f"the cloud delivers {address} to {config.holder(place.owner)}"
            for address, place in answer.existing().items()
            if place.presence is Presence.ELSEWHERE and address not in explained
            # A read that lags shows the holder before this one. Right after a claim, it may show anybody.
            if not place.unseen or (self._before and not answer.is_with_peer(place))
        }

    def _let_go(self, answer: Answer, reason: str) -> Result:
        mover, name = self._mover, self._name
        self._fields["vips"] = mover.remove_addresses(name)
        split = self._unreachable() if any(map(answer.is_with_peer, answer.existing().values())) else {}
        mover.state.write(LET_GO + name, {"at": self._before.get(_DOUBTED, self._now), "split": split})
        events.note(mover.state, mover.clock, events.LET_GO, name, len(self._claim.vips), reason)
        return mover.finish(Operation.AUDIT, name, Result(Outcome.NOT_RUNNING, reason), self._began, self._fields)

    def _after(self, answer: Answer, asked: Sequence[Vip], unmoved: Unmoved) -> Dict[str, Location]:
        """Count the attempts to take VIPs back, and return where all are now."""
        places, free = dict(answer.places), answer.free(self._claim)
        for address in (vip.address for vip in asked):
            # The count ends a fight, and there is none about what nobody has.
            if address not in free:
                self._counts[address] = [self._counts.get(address, [0])[0] + 1, self._now]
            if address not in unmoved.failed:
                places[address] = Location(Presence.HERE, missing=unmoved.missing.get(address, ""))
        return places

    def _keep_pending(self, places: Dict[str, Location]) -> bool:
        """Write into the claim what the cloud lacks now, and tell the history. Returns whether that has changed."""
        mover, claim = self._mover, self._claim
        # Right after a move, a read may still lack what the move has found.
        missing = {
            a: place.missing for a, place in places.items() if place.missing and (self._before or not place.unseen)
        }
        served = [a for a, place in places.items() if place.presence is Presence.HERE and not place.missing]
        pending = {a: reason for a, reason in {**claim.pending, **missing}.items() if a not in served}
        if pending != claim.pending:
            with contextlib.suppress(OSError):
                mover.state.write_claim(claim._replace(pending=pending))
        events.note_loss(mover.state, mover.clock, events.MISSING, self._name, missing)
        events.note_served(mover.state, mover.clock, self._name, served)
        return pending != claim.pending

    def _finish(
        self, decision: Decision, places: Dict[str, Location], problems: List[str], rivals: List[str], is_waiting: bool
    ) -> Result:
        """Log what is new, and store what was seen."""
        mover, name, before = self._mover, self._name, self._before
        result = Result(decision.outcome, decision.reason)
        cloud = {address: place.presence.value for address, place in places.items()}
        problem = "; ".join(filter(None, [decision.reason, self._given_up, *problems, *rivals]))
        is_new = _log_key(cloud, rivals) != _log_key(before.get("cloud", {}), before.get("rivals", []))
        is_new = is_new or self._given_up != before.get(_GIVEN_UP, "")
        if decision.assign or "problem" in self._fields or is_new or self._is_new:
            fields = dict(self._fields, vips=len(self._claim.vips), problem=problem)
            mover.finish(Operation.AUDIT, name, result, self._began, fields)
        seen = {"at": self._now, "cloud": cloud, "problem": problem, "reclaims": self._counts}
        if rivals:
            seen["rivals"] = rivals
        if self._given_up:
            seen[_GIVEN_UP] = self._given_up
        if is_waiting:
            seen[_DOUBTED] = before.get(_DOUBTED, self._now)
        try:
            mover.state.write(AUDITED + name, seen)
        except OSError as error:
            mover.log.warning(f"audit {name}: cannot be stored: {error}")
        return result


def is_in_doubt(mover: Mover, name: str) -> bool:
    """Whether the last audit has read that another node has the group, and has neither believed it nor claimed."""
    return _DOUBTED in (mover.state.read(AUDITED + name) or {})


def given_up(mover: Mover, name: str) -> str:
    """Which VIPs of a held group the audit no longer takes back, in words; empty if there are none."""
    return str((mover.state.read(AUDITED + name) or {}).get(_GIVEN_UP, ""))


def _has_pending_work(mover: Mover, claim: Claim, config: Config) -> bool:
    """Whether an apply() could not look, or could not claim an address that is still to be claimed."""
    if mover.state.read(APPLY_LATER + claim.group) is not None:
        return True
    group = config.groups.get(claim.group)
    # What is claimed and missing in the cloud costs no call until a read shows it again.
    is_left_out = bool(claim.pending.keys() - {vip.address for vip in claim.vips})
    return is_left_out and group is not None and group.revision == claim.revision


def _log_key(cloud: Dict[str, str], rivals: Sequence[str]) -> Tuple[bool, List[str], Sequence[str]]:
    """An audit is logged when this changes. An outage is logged once, however its error or extent varies."""
    return "unknown" in cloud.values(), sorted(a for a, presence in cloud.items() if presence == "elsewhere"), rivals
