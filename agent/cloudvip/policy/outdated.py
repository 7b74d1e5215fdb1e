# SPDX-License-Identifier: GPL-3.0-or-later
"""Detect that this node has missed a configuration change, and withhold the VIPs that up-to-date peers serve."""

from typing import Dict, Iterable, List, Mapping, Sequence, Set

from cloudvip.base.config import Config
from cloudvip.base.fitness import UNFIT
from cloudvip.base.generation import generation_of
from cloudvip.core.mover import Mover
from cloudvip.core.peer_generations import remember_generations
from cloudvip.core.withheld import HEARD_PEER, Addresses
from cloudvip.engines.exchange import HealthExchange, HealthMessage
from cloudvip.report.doctor.generation import PEER_GENERATION, newest_peer_generation

_APPLY_SECONDS = 30.0


def addresses_of(config: Config) -> Addresses:
    """Return the addresses by group. In a run, a VIP that changes groups is in both: see Config.group_to_start()."""
    found = {name: [vip.address for vip in group.vips] for name, group in config.groups.items()}
    for name, left in config.former_groups.items():
        found[name] = [*found.get(name, ()), *left]
    return found


def _addresses(peer: HealthMessage, groups: Iterable[str]) -> Set[str]:
    return {address for name in groups for address in (peer.groups or {}).get(name, ())}


def _can_serve(peer: HealthMessage) -> bool:
    return bool(peer.held) or not all(fitness.has(UNFIT) for fitness in peer.fitness.values())


class GenerationCheck:
    """Compares this node's configuration generation with the peers' generations, to detect a missed change."""

    def __init__(self, mover: Mover, config: Config, exchange: HealthExchange) -> None:
        self._mover = mover
        self._config = config
        self._exchange = exchange
        self._generation = generation_of(config)
        self._addresses = addresses_of(config)

    def step(self, others: Mapping[str, HealthMessage]) -> None:
        """Call update(), and adjust this node's claims to the withheld VIPs. Raises OSError."""
        self.update(others)
        for name in self._mover.state.claimed_groups():
            self._correct_claim(name)

    def update(self, others: Mapping[str, HealthMessage]) -> None:
        """Store which nodes are out of date, and the VIPs to withhold. Changes no claim. Raises OSError."""
        self._store_newest(others)
        # The health service receives nothing until keepalived runs, and must not erase the result of compare_once().
        if others:
            self._mover.state.update(HEARD_PEER, {"heard": True})
            remember_generations(self._mover, {name: each.generation for name, each in others.items()})
        newest = self._newest(filter(_can_serve, others.values()))
        gone = (
            {name: self._removed_addresses(name, newest) for name in self._addresses}
            if newest
            else self._still_withheld(others)
        )
        # A peer that is briefly silent may still be alive, so without its data let the list expire; do not clear it.
        if newest or any(gone.values()):
            self._mover.withheld.renew(gone)

    def missed_vips(self, others: Mapping[str, HealthMessage]) -> Dict[str, Set[str]]:
        """Return, for each group that this node holds, the VIPs that a change has added or recreated without it."""
        peers = [each for each in self._newest(others.values()) if each.generation.vips != self._generation.vips]
        found = {}
        for name in self._config.groups:
            claim = self._mover.state.held(name)
            if claim and peers:
                served = self._claimed(name).difference(claim.pending)
                found[name] = _addresses(peers[0], [name]) - served
        return found

    def _newest(self, peers: Iterable[HealthMessage]) -> List[HealthMessage]:
        """Return those of `peers` with the newest generation that this node has missed."""
        newer = [each for each in peers if self._generation.is_older_than(each.generation)]
        number = max((each.generation.number for each in newer), default=0)
        return [each for each in newer if each.generation.number == number and each.groups is not None]

    def _is_held_apart(self, name: str, peers: Iterable[HealthMessage]) -> bool:
        """Return whether this node's engine ignores a group's holder, for its router ID or its unknown address."""
        own = self._exchange.routers().get(name)
        known = [None, *self._config.site.get("addresses", {}).values()]
        return bool(own) and any(
            peer.routers.get(name, own) != own if name in peer.held else peer.holders.get(name) not in known
            for peer in peers
        )

    def _store_newest(self, others: Mapping[str, HealthMessage]) -> None:
        mover = self._mover
        own = self._generation
        peer = newest_peer_generation(self._mover)
        is_retracted = peer and peer.node in others and others[peer.node].generation != peer.generation
        # A newer generation replaces the stored one even if this node lacks nothing: the change may have been reverted.
        newer = {
            name: each.generation
            for name, each in others.items()
            if (each.generation.number > peer.generation.number if peer else own.has_missed(each.generation))
        }
        if newer:
            name = max(newer, key=lambda each: newer[each].number)
            mover.log.info(f"health: {name} has generation {newer[name].number}, and this node has {own.number}")
            mover.remember(PEER_GENERATION, dict(newer[name]._asdict(), node=name))
        elif is_retracted or (peer and not own.has_missed(peer.generation)):
            mover.state.remove(PEER_GENERATION)
            mover.durable.remove(PEER_GENERATION)

    def _removed_addresses(self, name: str, newest: Sequence[HealthMessage]) -> List[str]:
        """Return the addresses to withhold because the peers' newer configuration has removed them from group `name`.

        An address that this node has claimed is not withheld until a peer serves it.
        """
        if self._is_held_apart(name, newest):
            return self._addresses[name]
        staying = {address for peer in newest for address in _addresses(peer, [name])}
        served = {address for peer in newest for address in _addresses(peer, peer.held)}
        kept = staying | (self._claimed(name) - served)
        return [address for address in self._addresses[name] if address not in kept]

    def _still_withheld(self, others: Mapping[str, HealthMessage]) -> Addresses:
        """Return the withheld addresses that a peer still serves in another group, or with another router ID.

        They stay withheld after a run has updated this node's configuration, until the run has updated the engine too.
        """
        groups = self._config.groups
        held = {name for each in others.values() for name in each.held if name in groups}
        holders = {vip.address: name for name in held for vip in groups[name].vips}
        return {
            name: [
                each
                for each in addresses
                if each in self._addresses.get(name, ())
                and (holders.get(each, name) != name or self._is_held_apart(name, others.values()))
            ]
            for name, addresses in self._mover.withheld.read().items()
        }

    def _claimed(self, name: str) -> Set[str]:
        claim = self._mover.state.held(name)
        return {vip.address for vip in claim.vips} if claim else set()

    def _correct_claim(self, name: str) -> None:
        """Release the claimed VIPs that are withheld now, and claim those that no longer are."""
        mover = self._mover
        claim = self._mover.state.held(name)
        group = self._config.groups.get(name)
        # Only the engine may apply a new revision: a run writes the configuration long before it updates the engine.
        if not (claim and group and group.revision == claim.revision):
            return
        withheld = set(mover.withheld.read().get(name, ()))
        claimed = self._claimed(name)
        wanted = {vip.address for vip in group.vips} - withheld
        if claimed & withheld:
            mover.log.warning(f"health: an up-to-date node serves {', '.join(sorted(claimed & withheld))} of {name}")
        if withheld and not wanted:
            mover.release(name)
        elif claimed & withheld or wanted - claimed - set(claim.pending):
            mover.apply(name, _APPLY_SECONDS)
