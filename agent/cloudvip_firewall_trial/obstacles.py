# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell by the packets that get past a rule what kind it is, and find the place before a catch-all."""

import re
import socket
from typing import Container, Dict, FrozenSet, List, NamedTuple, Optional, Sequence, Tuple

from cloudvip.base.netcopy.fates import NODE
from cloudvip.base.netcopy.packets import ICMP, TCP, UDP, family_of
from cloudvip.base.netcopy.trace import ChainDecision, ChainStep, doubt_of
from cloudvip.base.netcopy.traffic import spread_over
from cloudvip_firewall_trial.copies import Copies, TrialProbe
from cloudvip_firewall_trial.rules import BaseChain, evenly, has_condition, only_accepts, rejects

# It stops unrelated traffic too. A rule for declared traffic goes before it.
CATCH_ALL = "catch-all"
# It stops only some addresses. A rule for declared traffic goes behind it.
BAN = "ban"
# No probe gets past it, but real packets may. It counts as a ban.
UNCERTAIN = "uncertain"
# It stops this port, this destination or this interface for everybody.
AIMED = "aimed"
EVERYONE = {socket.AF_INET.value: "0.0.0.0/0", socket.AF_INET6.value: "::/0"}
# Ports that a firewall has no reason to name: a privileged one, and another.
_UNUSED_PORTS = (997, 50123)
_MOST_ADDRESSES = 48
_MOST_INTERFACES = 20
_ANONYMOUS_CHAIN = "__chain"
Path = Tuple[ChainStep, ...]
Skipped = FrozenSet[ChainStep]


class Place(NamedTuple):
    """Where a new rule goes: behind `position` rules of a chain. It does no harm behind `earliest` of them either."""

    chain: str
    position: int
    earliest: int


class StoppingRule(NamedTuple):
    """path: that of the probe's decision. depth: the index in it of the rule without which the probe goes on.

    place, is_by_interface: only of a CATCH_ALL; the second is whether it spares the packets of another interface.
    """

    kind: str
    path: Path
    depth: int
    place: Optional[Place] = None
    is_by_interface: bool = False

    @property
    def step(self) -> ChainStep:
        return self.path[self.depth]


class Conventions(NamedTuple):
    """Patterns for the chains that mean something to the program that has made them.

    defaults: those in which it applies its default policy. homes: those that a new rule may begin.
    """

    defaults: str = ""
    homes: str = ""


class _Variations(NamedTuple):
    """Probes that differ from a stopped one in one respect."""

    addresses: List[TrialProbe]
    ports: List[TrialProbe]
    protocols: List[TrialProbe]
    interfaces: List[TrialProbe]
    # To another address of the node.
    destinations: List[TrialProbe]


class Obstacles:
    """The obstacles in one base chain. The methods raise CopyError."""

    def __init__(self, copies: Copies, base: BaseChain, vips: Container[str], conventions: Conventions) -> None:
        self.copies = copies
        self.base = base
        self.own = set(copies.network.own_addresses)
        # The VIPs come last, because a rule for one VIP is often one for all.
        self._addresses = sorted(filter(_is_global, self.own), key=lambda each: (each in vips, each))
        self._defaults = re.compile(conventions.defaults)
        self._homes = re.compile(conventions.homes)
        self._known: Dict[Tuple[Skipped, Path, int, str], StoppingRule] = {}

    def named_hosts(self, path: Path, family: int) -> List[str]:
        """Return addresses that the rules name, first those of a path, and then some that they do not name."""
        of_path = self.base.values_of(self.base.rules_at(path), family).addresses
        of_all = self.base.named(family).addresses
        found = [*evenly(of_path, _MOST_ADDRESSES), *evenly(of_all, _MOST_ADDRESSES), *spread_over(EVERYONE[family])]
        return [each for each in dict.fromkeys(found) if each not in self.own]

    def unused_ports(self, family: int) -> List[int]:
        """Return two ports that no rule names."""
        named = set(self.base.named(family).ports)
        return [next(port for port in range(first, 0, -1) if port not in named) for first in _UNUSED_PORTS]

    def classify(self, probe: TrialProbe, decision: ChainDecision, skipped: Skipped) -> StoppingRule:
        """Return what has stopped a probe, in the variant without the `skipped` rules."""
        key = (skipped, decision.path, probe.family, probe.protocol)
        if key not in self._known:
            self._known[key] = self._classify(probe, decision, skipped)
        return self._known[key]

    def _classify(self, probe: TrialProbe, decision: ChainDecision, skipped: Skipped) -> StoppingRule:
        path = decision.path
        on_path = self.base.rules_at(path)
        leading = self.base.rules_at(step for step in path if not self._defaults.fullmatch(step.chain))
        if self._defaults.fullmatch(path[-1].chain) and not self.base.values_of(leading, probe.family).addresses:
            return self._catch_all(probe, path, {}, skipped)

        varied = self._vary(probe, path)
        decisions = self.copies.decide(self.base, (each for some in varied for each in some), skipped)

        def passed_at(probes: Sequence[TrialProbe]) -> Optional[int]:
            return _innermost_passed(path, [decisions[each].path for each in probes])

        last = len(path) - 1 - self.base.is_end(path[-1])
        by_address = passed_at(varied.addresses)
        if by_address is not None:
            return StoppingRule(BAN, path, by_address)
        if doubt_of(on_path):
            return StoppingRule(UNCERTAIN, path, last)
        of_ports = self._paths_at(path, varied.ports, decisions, skipped)
        if of_ports and path not in of_ports and last >= 0:
            by_port = _innermost_passed(path, of_ports)
            return StoppingRule(AIMED, path, last if by_port is None else by_port)
        by_destination = passed_at(varied.destinations)
        if by_destination is not None:
            return StoppingRule(AIMED, path, by_destination)

        by_interface = passed_at(varied.interfaces)
        if self.base.hook == "forward":
            by_protocol = passed_at(varied.protocols)
            # A rule for one direction is the owner's choice of what is routed.
            if by_interface is not None:
                return StoppingRule(AIMED, path, by_interface)
            if by_protocol is not None and not any(map(rejects, on_path)):
                return StoppingRule(BAN, path, by_protocol)
        found = self._catch_all(probe, path, {each: decisions[each] for each in varied.protocols}, skipped)
        if self._guards_accepts(probe, found, skipped):
            return StoppingRule(UNCERTAIN if by_interface is None else AIMED, path, found.depth)
        return found._replace(is_by_interface=by_interface is not None)

    def _paths_at(
        self, path: Path, probes: Sequence[TrialProbe], decisions: Dict[TrialProbe, ChainDecision], skipped: Skipped
    ) -> List[Path]:
        """Return the paths of some probes, without the rules that keep all of them from the last rule of a path.

        A probe that ends earlier shows nothing about that rule, as when TCP and UDP have catch-alls of their own.
        """
        while True:
            paths = [decisions[each].path for each in probes]
            earlier = [_step_before(path, each) for each in paths]
            steps = set(filter(None, earlier)) - skipped
            if not steps or None in earlier:
                return paths
            skipped |= steps
            decisions = self.copies.decide(self.base, probes, skipped)

    def _vary(self, probe: TrialProbe, path: Path) -> _Variations:
        hosts = [each for each in self.named_hosts(path, probe.family) if each not in probe[:2]]
        links = evenly([link.name for link in self.copies.network.links][::-1], _MOST_INTERFACES)
        addresses: List[TrialProbe] = []
        interfaces: List[TrialProbe] = []
        if probe.incoming != NODE:
            addresses += (probe._replace(source=each) for each in hosts)
            interfaces += (probe._replace(incoming=each) for each in links)
        if probe.outgoing != NODE:
            addresses += (probe._replace(destination=each) for each in hosts)
            interfaces += (probe._replace(outgoing=each) for each in links)

        unused = self.unused_ports(probe.family)
        # VRRP has no ports, so its unrelated traffic is that of the other protocols.
        with_ports = [probe] if probe.protocol in (TCP, UDP) else [probe._replace(protocol=each) for each in (TCP, UDP)]
        ports = [each._replace(port=port) for each in with_ports for port in unused if self.base.hook != "forward"]
        protocols = [probe._replace(protocol=each, port=unused[-1] * (each != ICMP)) for each in (TCP, UDP, ICMP)]
        others = [each for each in self._addresses if family_of(each) == probe.family and each != probe.destination]
        destinations = [probe._replace(destination=each) for each in others[:1] if probe.outgoing == NODE]
        return _Variations(addresses, ports, protocols, interfaces, destinations)

    def _catch_all(
        self, probe: TrialProbe, path: Path, unrelated: Dict[TrialProbe, ChainDecision], skipped: Skipped
    ) -> StoppingRule:
        """Return a catch-all with the place before it, and before the rules that belong to it."""
        answers = {step for each in unrelated.values() if not each.passes for step in each.path}
        matched = {step for each in unrelated.values() for step in each.matched}
        depth = len(path) - 1
        while True:
            chain, position = path[depth]
            while position:
                before = ChainStep(chain, position - 1)
                rule = self.base.chains[chain][before.position]
                # Some firewalls choose their answer by the protocol, such as a reset for TCP.
                is_answer = before in answers and rejects(rule)
                is_trap = before in matched and not self.base.only_reports(rule) and self._traps(probe, before, skipped)
                if not (self.base.only_reports(rule) or is_answer or is_trap):
                    break
                position -= 1
            # A chain that only logs and refuses may serve the bans too.
            is_own_chain = position and not chain.startswith(_ANONYMOUS_CHAIN) and not self._defaults.fullmatch(chain)
            if not depth or is_own_chain or self._homes.fullmatch(chain):
                return StoppingRule(CATCH_ALL, path, depth, Place(chain, position, self._earliest(chain, position)))
            depth -= 1

    def _earliest(self, chain: str, position: int) -> int:
        rules = self.base.chains[chain]
        while position and (only_accepts(rules[position - 1]) or self.base.only_reports(rules[position - 1])):
            position -= 1
        return position

    def _traps(self, probe: TrialProbe, step: ChainStep, skipped: Skipped) -> bool:
        """Return whether a rule bans a client for its first connection, as one does that notes scanners."""
        variants = (self.base.variant(skipped, {each}) for each in (step._replace(position=step.position + 1), step))
        behind, before = (self.copies.in_sequence(self.base, each, [probe, probe])[-1].passes for each in variants)
        return before and not behind

    def _guards_accepts(self, probe: TrialProbe, found: StoppingRule, skipped: Skipped) -> bool:
        """Return whether a rule is a condition for the accepting rules behind it, such as a client's country."""
        behind = self.base.chains[found.step.chain][found.step.position + 1 :]
        if not behind or not any(map(has_condition, self.base.rules_at([found.step]))):
            return False
        ports = [probe.port, *evenly(self.base.named(probe.family).ports, _MOST_ADDRESSES)]
        probes = [probe._replace(port=each) for each in ports]
        decisions = self.copies.decide(self.base, probes, skipped | {found.step}).values()
        accepting = (each.path for each in decisions if each.passes and not self.base.is_end(each.path[-1]))
        return any(_passed_at(found.path, each) == found.depth for each in accepting)


def _passed_at(path: Path, other: Path) -> Optional[int]:
    """Return the depth of the rule of a path that another packet has got past. None if it has not come so far."""
    for depth, (step, of_other) in enumerate(zip(path, other)):
        if step.chain != of_other.chain:
            # A map has sent it to another chain.
            return depth - 1
        if step != of_other:
            return depth if of_other.position > step.position else None
    if len(other) == len(path):
        return None
    return min(len(other), len(path)) - 1


def _innermost_passed(path: Path, others: Sequence[Path]) -> Optional[int]:
    """Return the depth of the innermost rule of a path that one of some other packets has got past."""
    depths = (_passed_at(path, other) for other in others)
    return max((depth for depth in depths if depth is not None), default=None)


def _step_before(path: Path, other: Path) -> Optional[ChainStep]:
    """Return the rule at which another packet has left a path before reaching its next rule, if it has."""
    for step, of_other in zip(path, other):
        if step != of_other:
            return of_other if of_other.chain == step.chain and of_other.position < step.position else None
    return None


def _is_global(address: str) -> bool:
    return not address.startswith(("127.", "fe80:")) and address != "::1"
