# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether the cloud agrees with what this node has claimed, and what follows if it does not."""

from typing import Any, Callable, Dict, List, NamedTuple, Optional, Sequence, Set, Tuple

from cloudvip.base.clock import Deadline, StallGuard
from cloudvip.base.config import Config, ConfigError
from cloudvip.base.model import Claim, Decision, Operation, Outcome, Presence, decide, may_take_back
from cloudvip.base.netdev import NetdevError
from cloudvip.base.state import BusyError, Lock
from cloudvip.clouds.driver import Location
from cloudvip.core import events
from cloudvip.core.mover import APPLY_LATER, AUDITED, LET_GO, Mover, Result, observations

# Seconds: how old an audit may be and still answer, how long one may wait before its first call and how long it works.
_FRESH = 30.0
_JITTER = 3.0
_LONGEST = 10.0
# For how many seconds an audit that has found another node with the addresses repeats that this one has them: until
# the next audit, of either node.
_CONTEST = 75.0


class _Answer(NamedTuple):
    """What the cloud says of each claimed VIP, by address. config: None if it could not even be asked."""

    config: Optional[Config]
    places: Dict[str, Location]

    @property
    def exclusive(self) -> bool:
        """Whether the cloud delivers an address to one node only."""
        return self.config is None or self.config.exclusive

    def unknown(self) -> List[str]:
        """Why it is not known where VIPs are."""
        return sorted({place.detail for place in self.places.values() if place.presence is Presence.UNKNOWN})

    def rivals(self) -> List[str]:
        """Who else answers for VIPs, in words."""
        return [f"{address}: {place.rival}" for address, place in self.places.items() if place.rival]


def audit(mover: Mover, name: str, seconds: float, repair: bool, split: Callable[[], Dict[str, int]] = dict) -> Result:
    """Mover.monitor(), and whether the cloud agrees. A cloud that does not answer is unknown, and that is no failure.

    seconds: how long it may take. repair: the cluster asks, again and again: take back what was moved away in part,
    let go of what was moved away as a whole, try again what an apply() had to leave, and spare the cloud.
    split: see Mover.claim().
    """
    local = mover.monitor(name, repair)
    if local.outcome is not Outcome.SUCCESS:
        return local
    if not repair:
        claim = mover.state.claim(name)
        if claim is None or not claim.complete:
            return local
        answer = _ask(mover, claim, Deadline(mover.clock, min(seconds, _LONGEST)))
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
    with lock:
        try:
            return mover.unless_released(name, lock, _repair(mover, name, seconds, lock, split))
        except (NetdevError, OSError) as error:
            return Result(Outcome.FAILED, str(error))


def _ask(mover: Mover, claim: Claim, deadline: Deadline) -> _Answer:
    try:
        config = mover.config()
        return _Answer(config, mover.cloud(config).locate(claim.vips, deadline))
    except (ConfigError, OSError) as error:
        unknown = Location(Presence.UNKNOWN, f"the cloud cannot be asked: {error}")
        return _Answer(None, {vip.address: unknown for vip in claim.vips})


def _decide(mover: Mover, claim: Claim, answer: _Answer, not_again: Optional[Set[str]]) -> Decision:
    """not_again: the addresses that are not to be taken back now; None if nothing is to be changed at all."""
    seen = [
        s._replace(cloud=place.presence, doubtful=place.doubtful)
        for s in observations(None, claim, mover.interfaces())
        for place in [answer.places[s.vip.address]]
    ]
    repair, leave = not_again is not None, not_again or ()
    return decide(Operation.AUDIT, seen, repair=repair, not_again=leave, exclusive=answer.exclusive)


def _repair(mover: Mover, name: str, seconds: float, lock: Lock, split: Callable[[], Dict[str, int]]) -> Result:
    """What audit() does with the cloud, and with what that says."""
    began, now = mover.clock.monotonic(), mover.clock.now()
    # The cluster runs one operation of a group at a time: a stop has to wait for an audit.
    deadline = Deadline(mover.clock, min(seconds, _LONGEST))
    claim = mover.state.claim(name)
    if claim is None or not claim.complete:
        return Result(Outcome.SUCCESS)
    before = mover.state.read(AUDITED + name) or {}
    # How often each address was taken back, and when most recently.
    counts: Dict[str, Any] = before.get("reclaims", {})
    fields: Dict[str, Any] = {}
    with StallGuard(mover.clock, mover.stall_limit) as guard:

        def may_send() -> str:
            return guard.stalled() or lock.released()

        answer = _ask(mover, claim, deadline)
        config, rivals = answer.config, answer.rivals()
        not_again = {address for address, (count, last) in counts.items() if not may_take_back(count, last, now)}
        # To claim what is here already does no harm, and nothing else would bring back what is not.
        not_again -= {address for address, place in answer.places.items() if place.doubtful}
        if config:
            # A VIP that changes groups is the other one's, whose holder may hear of it before this node does.
            not_again.update(v.address for other in config.groups.values() if other.name != name for v in other.vips)
        decision = _decide(mover, claim, answer, not_again)
        result = Result(decision.outcome, decision.reason)
        if decision.remove:
            fields["vips"] = mover.remove_addresses(name)
            taken = any(not place.detail for place in answer.places.values())
            mover.state.write(LET_GO + name, {"at": now, "split": split() if taken else {}})
            events.note(mover.state, mover.clock, events.LET_GO, name, len(claim.vips), result.reason)
            return mover.finish(Operation.AUDIT, name, result, began, fields)
        presences = {address: place.presence for address, place in answer.places.items()}
        problems = answer.unknown()
        if config and decision.assign:
            failed = mover.move(decision._replace(add=()), [], config, deadline, may_send, fields)
            problems += failed.values()
            for vip in decision.assign:
                counts[vip.address] = [counts.get(vip.address, [0])[0] + 1, now]
                if vip.address not in failed:
                    presences[vip.address] = Presence.HERE
        # Only as long as the cloud delivers something here: otherwise two holders would take it in turns.
        if config and Presence.HERE in presences.values() and _has_pending_work(mover, claim, config):
            try:
                mover.apply_changes(name, deadline, may_send, fields)
            except NetdevError as error:
                problems.append(str(error))
        if not answer.exclusive and not may_send():
            # Another node that has them too has to hear this one in its next audit, and so have the neighbours.
            mover.announce(name, _CONTEST if any(place.contested for place in answer.places.values()) else 0.0)
    cloud = {address: presence.value for address, presence in presences.items()}
    problem = "; ".join([decision.reason] * bool(decision.reason) + problems + rivals)
    is_new = _log_key(cloud, rivals) != _log_key(before.get("cloud", {}), before.get("rivals", []))
    if decision.assign or "problem" in fields or is_new:
        mover.finish(Operation.AUDIT, name, result, began, dict(fields, vips=len(claim.vips), problem=problem))
    seen = {"at": now, "cloud": cloud, "problem": problem, "reclaims": counts}
    try:
        mover.state.write(AUDITED + name, dict(seen, rivals=rivals) if rivals else seen)
    except OSError as error:
        mover.log.warning(f"audit {name}: cannot be stored: {error}")
    return result


def _has_pending_work(mover: Mover, claim: Claim, config: Config) -> bool:
    """Whether an apply() could not look, or could not claim an address that is still to be claimed."""
    if mover.state.read(APPLY_LATER + claim.group) is not None:
        return True
    group = config.groups.get(claim.group)
    return bool(claim.pending) and group is not None and group.revision == claim.revision


def _log_key(cloud: Dict[str, str], rivals: Sequence[str]) -> Tuple[bool, List[str], Sequence[str]]:
    """An audit is logged when this changes. An outage is logged once, however its error or extent varies."""
    return "unknown" in cloud.values(), sorted(a for a, presence in cloud.items() if presence == "elsewhere"), rivals
