# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare what the clients get from a group's holder with what they would get from each peer. No input or output.

The claim, the monitor, the health service and the standbys all call compare(), and differ only in the facts that they
bring. A group moves only for a gain:

- While the holder serves nothing, a move costs nothing. Only a fresh fact rules a peer out.
- While the holder serves a part, that part is at stake. A peer is ruled out if it is known to serve less of it. Any
  other peer that may serve more gets a try.
- A firewall moves a group only by a total loss: it closes all ports of a VIP, or forwards nothing through an interface.
  One closed port only rules a peer out, and ranks the peers. An untried firewall is never the better one.
"""

from typing import AbstractSet, Dict, Iterable, List, Mapping, NamedTuple, Optional, Set, Tuple

from cloudvip.base.fitness import (
    BANNED,
    BARRED,
    CHECKED,
    CHECKING,
    CLOSES_PORTS,
    MAY_BE_OFF,
    NO_API,
    NO_LINK,
    NO_TARGET,
    NOT_CONFIGURED,
    OLDER,
    REFUSED_BEFORE,
    SERVICE_FAILS,
    SILENT,
    STALE,
    UNABLE,
    UNTRIED,
    Fitness,
    Loss,
    losses_of,
)

# The number of addresses that a sentence names.
_NAMED = 3


class Situation(NamedTuple):
    """A group's holder, and its peers by name.

    vips: the addresses of the group.
    has_had_turn: the holder has served nothing for a whole turn, so the peers' failed claims no longer count.
    silent_peers_are_due: a peer that does not answer may get the group. It may only once for each failure or turn.
    """

    vips: AbstractSet[str]
    holder: Fitness
    peers: Mapping[str, Fitness]
    has_had_turn: bool = False
    silent_peers_are_due: bool = True

    @property
    def serves_nothing(self) -> bool:
        return self.vips <= self.holder.down


class PeerObjection(NamedTuple):
    """Why a peer does not get the group. text: continues a sentence that begins with the peer's name.

    may_pass: it may end within seconds. needs_repair: the peer would serve more if a person repaired or updated it.
    """

    text: str
    may_pass: bool = False
    needs_repair: bool = False


class Comparison(NamedTuple):
    """The result of compare(). The group stays if there are no targets.

    targets: the peers that may get the group, the best first. best: those of them that no other target outranks.
    reason: why the group moves or stays, as a sentence. objections: by peer.
    is_voluntary: the move has a budget and an off switch. is_return: it undoes a try that has cost more than it gained.
    """

    targets: List[str]
    best: List[str]
    reason: str
    objections: Dict[str, PeerObjection]
    is_voluntary: bool = False
    is_return: bool = False

    @property
    def is_pending(self) -> bool:
        """True if the group stays only for objections that may pass."""
        return not self.targets and any(each.may_pass for each in self.objections.values())


def compare(situation: Situation) -> Comparison:
    """Return the peers to which the holder should leave its group, and why."""
    peers = {name: _with_missed_vips(peer, situation.holder) for name, peer in situation.peers.items()}
    situation = situation._replace(peers=peers)
    objections = _objections(situation)
    accepted = [name for name in sorted(peers) if name not in objections]
    if not accepted:
        reason = "; ".join(f"{name} {objections[name].text}" for name in sorted(objections))
        return Comparison([], [], reason or "no other node answers", objections)
    recoveries = [name for name in accepted if not _is_voluntary(situation, peers[name])]
    targets = sorted(recoveries or accepted, key=lambda name: _rank(situation.holder, peers[name]))
    first = peers[targets[0]]
    best = [name for name in targets if _rank(situation.holder, peers[name]) == _rank(situation.holder, first)]
    reason = f"{' or '.join(best)} {_describe_gain(situation, first)}"
    return Comparison(targets, best, reason, objections, not recoveries, _is_return(situation, first))


def shortfall(node: Fitness, other: Fitness) -> Set[Loss]:
    """Return by what `node` falls short of `other`: the losses that the clients would not have with `other`."""
    return {loss for loss in node.defects if not other.suffers(loss)}


def _gain(node: Fitness, other: Fitness) -> Set[Loss]:
    """Return the shortfall of `node`, without what an untried firewall of `other` may close too."""
    return {loss for loss in shortfall(node, other) if not (loss.is_by_firewall and other.has(UNTRIED))}


def loses_service(peer: Fitness, holder: Fitness) -> bool:
    """Return whether an essential service is known to fail on the peer, but not on the holder."""
    return peer.has(SERVICE_FAILS) and not holder.has(SERVICE_FAILS)


def serves_more(candidate: Fitness, rival: Fitness) -> bool:
    """Return whether `candidate` could take over, and would serve all that `rival` does, and more."""
    serves_less = bool(shortfall(candidate, rival)) or loses_service(candidate, rival)
    return bool(_gain(rival, candidate)) and not serves_less and not candidate.has(*UNABLE)


def _with_missed_vips(peer: Fitness, holder: Fitness) -> Fitness:
    """Only a holder finds out which VIPs it has missed. A peer that is out of date too has missed the same."""
    missed = losses_of(holder.addresses(NOT_CONFIGURED), NOT_CONFIGURED)
    return peer.with_losses(missed) if peer.has(STALE) else peer


def _objections(situation: Situation) -> Dict[str, PeerObjection]:
    """Return the objection to each peer that has one."""
    found = {name: _objection(situation, peer) for name, peer in situation.peers.items()}
    objections = {name: objection for name, objection in found.items() if objection}
    # keepalived takes no target. If the wanted peer is off, it elects one of those that we have ruled out.
    unwanted = [name for name in objections if not situation.peers[name].has(BARRED, BANNED, MAY_BE_OFF)]
    if unwanted and not situation.serves_nothing:
        text = f"may be off, and the group would then go to {unwanted[0]}"
        for name, peer in situation.peers.items():
            if peer.has(MAY_BE_OFF):
                objections.setdefault(name, PeerObjection(text))
    return objections


def _objection(situation: Situation, peer: Fitness) -> Optional[PeerObjection]:
    if situation.serves_nothing:
        objection = _while_nothing_is_served(situation, peer)
    else:
        objection = _while_a_part_is_served(situation, peer)
    if objection:
        return objection
    if peer.check == SILENT and not situation.silent_peers_are_due:
        return PeerObjection("does not answer, and has had its try")
    if peer.has(BANNED):
        return PeerObjection(f"would not take over yet: {peer.reason}", may_pass=True)
    return None


def _while_nothing_is_served(situation: Situation, peer: Fitness) -> Optional[PeerObjection]:
    wanted = {loss.address for loss in situation.holder.defects if loss.is_total}
    if peer.has(BARRED):
        return _would_not_take_over(peer)
    if wanted <= peer.addresses(NO_LINK, NOT_CONFIGURED):
        return PeerObjection("would serve nothing either")
    if wanted <= peer.down and not situation.has_had_turn:
        return PeerObjection("has failed too, and waits for its next turn")
    return None


def _while_a_part_is_served(situation: Situation, peer: Fitness) -> Optional[PeerObjection]:
    holder = situation.holder
    if not (_gain(holder, peer) & holder.grave_defects or _is_newer(peer, holder) or _is_return(situation, peer)):
        return _without_gain(holder, peer)
    if peer.has(BARRED):
        return _would_not_take_over(peer)
    if peer.has(OLDER):
        return PeerObjection(
            "is out of date, and would serve the old VIPs and customers (run site.yml)", needs_repair=True
        )
    if shortfall(peer, holder) and not _is_return(situation, peer):
        return PeerObjection(f"would lose {_describe(shortfall(peer, holder))}")
    if loses_service(peer, holder):
        return _would_not_take_over(peer)
    if _is_voluntary(situation, peer) and (peer.has(*NO_TARGET) or peer.check == SILENT):
        return _would_not_take_over(peer)
    return _without_api(holder, peer)


def _without_gain(holder: Fitness, peer: Fitness) -> PeerObjection:
    if shortfall(holder, peer) & holder.grave_defects:
        return PeerObjection(f"has not shown that it would serve more: {peer.reason}")
    if _gain(holder, peer):
        return PeerObjection("would only open single ports or networks, which is no reason for a move")
    return PeerObjection("would serve no more")


def _without_api(holder: Fitness, peer: Fitness) -> Optional[PeerObjection]:
    """Object to a peer that could not claim the VIPs. If it has not said, assume that it fares as the holder does."""
    if peer.has(NO_API):
        return PeerObjection("cannot reach the cloud's API", may_pass=True)
    if peer.check == CHECKING:
        return PeerObjection("has not yet shown that it could claim the VIPs", may_pass=True)
    if peer.check != CHECKED and holder.has(NO_API):
        return PeerObjection("has not said that it reaches the cloud's API, which does not answer here", may_pass=True)
    return None


def _would_not_take_over(peer: Fitness) -> PeerObjection:
    return PeerObjection(f"would not take over: {peer.reason}", needs_repair=peer.has(*UNABLE, SERVICE_FAILS))


def _is_newer(peer: Fitness, holder: Fitness) -> bool:
    """Return whether the peer has a change that the holder has missed."""
    return holder.has(STALE) and not peer.has(STALE) and peer.check != SILENT


def _is_return(situation: Situation, peer: Fitness) -> bool:
    """Return whether the peer has just given this holder a try, which has cost the clients something that they had.

    A peer whose defect has ended meanwhile may serve more than they had, so the usual limits apply to it.
    """
    return peer.has_just_left and bool(peer.defects) and bool(_gain(situation.holder, peer))


def _is_voluntary(situation: Situation, peer: Fitness) -> bool:
    """Return whether a move would bring no VIP back that is down, or would repeat a claim that has failed."""
    if situation.serves_nothing or _is_return(situation, peer):
        return False
    return peer.has(REFUSED_BEFORE) or not any(loss.is_total for loss in shortfall(situation.holder, peer))


def _rank(holder: Fitness, peer: Fitness) -> Tuple[int, ...]:
    """Return a key that sorts the best peer first. The one that has waited longest for its turn precedes all others."""
    may_serve_nothing = loses_service(peer, holder) or peer.has(NO_API)
    # An untried firewall may close any ports, but cannot be worse than one that is known to close everything.
    losses = len(peer.down), len(peer.grave_defects), peer.has(UNTRIED), len(peer.losses)
    return (peer.last_turn, may_serve_nothing, peer.has(OLDER), *losses, len(peer.flaws))


def _describe_gain(situation: Situation, peer: Fitness) -> str:
    gain = _gain(situation.holder, peer)
    if situation.serves_nothing:
        return "gets a turn, because this node serves none of the VIPs"
    if _is_return(situation, peer):
        return f"gets the group back, because it has served {_describe(gain)}"
    return f"may also serve {_describe(gain)}" if gain else "has a change that this node has missed"


def _describe(losses: AbstractSet[Loss]) -> str:
    down = {loss.address for loss in losses if loss.is_total}
    routed = {loss.address for loss in losses if loss.is_routed and not loss.is_narrow} - down
    with_flow = {loss.address for loss in losses if loss.is_routed} - routed - down
    closed = {loss.address for loss in losses if loss.cause == CLOSES_PORTS} - down
    with_port = {loss.address for loss in losses if not loss.is_routed} - closed - down
    parts = (
        ("", down),
        ("the networks behind ", routed),
        ("some traffic of a network behind ", with_flow),
        ("the ports of ", closed),
        ("a port of ", with_port),
    )
    return " and ".join(words + _listed(addresses) for words, addresses in parts if addresses)


def _listed(addresses: Iterable[str]) -> str:
    ordered = sorted(addresses)
    more = f" and {len(ordered) - _NAMED} more" if len(ordered) > _NAMED else ""
    return ", ".join(ordered[:_NAMED]) + more
