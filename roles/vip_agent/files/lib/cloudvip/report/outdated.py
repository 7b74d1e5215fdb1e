# SPDX-License-Identifier: GPL-3.0-or-later
"""Detect that this node has missed a configuration change, and withhold the VIPs that have left its groups since.

An out-of-date node never gives way to a peer. It cannot distinguish a missed change from a playbook run in progress,
and the next run updates it without a move.
"""

from typing import List, Mapping, Sequence, Set, Tuple

from cloudvip.base.config import Config
from cloudvip.base.generation import generation_of
from cloudvip.core.mover import Mover
from cloudvip.core.withheld import Addresses
from cloudvip.engines.exchange import HealthMessage
from cloudvip.report.doctor.generation import PEER_GENERATION, missed_change, newest_peer_generation

_APPLY_SECONDS = 30.0


def addresses_of(config: Config) -> Addresses:
    """Return the addresses by group. In a run, a VIP that changes groups is in both: see Config.group_to_start()."""
    found = {name: [vip.address for vip in group.vips] for name, group in config.groups.items()}
    for name, left in config.former_groups.items():
        found[name] = [*found.get(name, ()), *left]
    return found


class GenerationCheck:
    """Compares this node's configuration generation with the peers' generations, to detect a missed change."""

    def __init__(self, mover: Mover, config: Config) -> None:
        self._mover, self._config = mover, config
        self._generation, self._addresses = generation_of(config), addresses_of(config)

    def step(self, others: Mapping[str, HealthMessage]) -> bool:
        """Call update(), adjust this node's claims to the withheld VIPs, and return whether this node is out of date.

        Raises OSError.
        """
        is_out_of_date = self.update(others)
        for name in self._mover.state.claimed_groups():
            self._correct_claim(name)
        return is_out_of_date

    def update(self, others: Mapping[str, HealthMessage]) -> bool:
        """Store the peers' newest generation and the VIPs to withhold, and return whether this node is out of date.

        Changes no claim. Raises OSError.
        """
        self._store_newest(others)
        own = self._generation
        newer = [
            each for each in others.values() if own.has_missed(each.generation) and each.generation.number > own.number
        ]
        number = max((each.generation.number for each in newer), default=0)
        newest = [(e.groups, e.held) for e in newer if e.generation.number == number and e.groups is not None]
        gone = (
            {name: self._removed_addresses(name, newest) for name in self._addresses}
            if newest
            else self._still_withheld(others)
        )
        # A peer that is briefly silent may still be alive, so without its data let the list expire; do not clear it.
        if newest or any(gone.values()):
            self._mover.withheld.renew(gone)
        return bool(missed_change(self._mover, self._config))

    def _store_newest(self, others: Mapping[str, HealthMessage]) -> None:
        mover, own, peer = self._mover, self._generation, newest_peer_generation(self._mover)
        # A newer generation replaces the stored one even if this node lacks nothing: the change may have been reverted.
        newer = {
            name: each.generation
            for name, each in others.items()
            if (each.generation.number > peer.generation.number if peer else own.has_missed(each.generation))
        }
        if newer:
            name = max(newer, key=lambda each: newer[each].number)
            mover.log.info(f"health: {name} has generation {newer[name].number}, and this node has {own.number}")
            stored = dict(newer[name]._asdict(), node=name)
            try:
                mover.durable.write(PEER_GENERATION, stored)
                mover.state.remove(PEER_GENERATION)
            except OSError:
                mover.state.write(PEER_GENERATION, stored)
        elif peer and not own.has_missed(peer.generation):
            mover.state.remove(PEER_GENERATION)
            mover.durable.remove(PEER_GENERATION)

    def _removed_addresses(self, name: str, newest: Sequence[Tuple[Addresses, Sequence[str]]]) -> List[str]:
        """Return the addresses to withhold because the peers' newer configuration has removed them from group `name`.

        An address that this node has claimed is not withheld until a peer serves it. newest: for each peer with the
        newest generation, its addresses by group and the names of the groups that it holds.
        """
        staying = {address for groups, _held in newest for address in groups.get(name, ())}
        served = {address for groups, held in newest for each in held for address in groups.get(each, ())}
        kept = staying | (self._claimed(name) - served)
        return [address for address in self._addresses[name] if address not in kept]

    def _still_withheld(self, others: Mapping[str, HealthMessage]) -> Addresses:
        """Return the withheld addresses that a peer still serves in another group.

        They stay withheld after a run has updated this node's configuration, until the run has updated the engine too.
        """
        groups = self._config.groups
        held = {name for each in others.values() for name in each.held if name in groups}
        holders = {vip.address: name for name in held for vip in groups[name].vips}
        return {
            name: [
                each for each in addresses if each in self._addresses.get(name, ()) and holders.get(each, name) != name
            ]
            for name, addresses in self._mover.withheld.read().items()
        }

    def _claimed(self, name: str) -> Set[str]:
        claim = self._mover.state.claim(name)
        return {vip.address for vip in claim.vips} if claim and claim.complete else set()

    def _correct_claim(self, name: str) -> None:
        """Release the claimed VIPs that are withheld now, and claim those that no longer are."""
        mover, claim, group = self._mover, self._mover.state.claim(name), self._config.groups.get(name)
        # Only the engine may apply a new revision: a run writes the configuration long before it updates the engine.
        if not (claim and claim.complete and group and group.revision == claim.revision):
            return
        withheld, claimed = set(mover.withheld.read().get(name, ())), self._claimed(name)
        wanted = {vip.address for vip in group.vips} - withheld
        if claimed & withheld:
            mover.log.warning(f"health: an up-to-date node serves {', '.join(sorted(claimed & withheld))} of {name}")
        if withheld and not wanted:
            mover.release(name)
        elif claimed & withheld or wanted - claimed - set(claim.pending):
            mover.apply(name, _APPLY_SECONDS)
