# SPDX-License-Identifier: GPL-3.0-or-later
"""Load a text of rules into a copy of the node's network, and send probes through one of its base chains."""

import contextlib
import ipaddress
import itertools
import socket
from typing import AbstractSet, Dict, Iterable, Iterator, List, NamedTuple, Sequence, Tuple, TypeVar

from cloudvip.base import process
from cloudvip.base.clock import Deadline
from cloudvip.base.netcopy import ipsets, network, sets, tables
from cloudvip.base.netcopy.fates import NODE, Connection
from cloudvip.base.netcopy.ipsets import IpSet
from cloudvip.base.netcopy.network import Network
from cloudvip.base.netcopy.packets import Packet, family_of
from cloudvip.base.netcopy.sets import NftSet
from cloudvip.base.netcopy.snapshot import Snapshot
from cloudvip.base.netcopy.tables import Table
from cloudvip.base.netcopy.trace import ChainDecision, ChainStep
from cloudvip.base.netcopy.trial import Copy, Trial, copying
from cloudvip_firewall_trial.rules import BaseChain

# The members that empty sets get, by their length. The addresses are reserved for benchmarks.
_MADE_UP = {4: ipaddress.ip_address("198.19.0.0"), 16: ipaddress.ip_address("2001:2:0:1::")}
_Set = TypeVar("_Set", NftSet, IpSet)


class TrialProbe(NamedTuple):
    """The first packet of a connection. incoming, outgoing: interfaces, or NODE where the node is its end."""

    source: str
    destination: str
    protocol: str
    port: int
    incoming: str
    outgoing: str

    @property
    def family(self) -> int:
        return family_of(self.source)

    def __str__(self) -> str:
        start = f"{self.source} on {self.incoming}" if self.incoming else self.source
        end = f"{self.destination} on {self.outgoing}" if self.outgoing else self.destination
        return f"{self.protocol}{f' port {self.port}' if self.port else ''} from {start} to {end}"


class Copies:
    """Makes copies of the node's interfaces until a deadline. The methods raise CopyError."""

    def __init__(self, copied: Network, families: Sequence[int], deadline: Deadline) -> None:
        self.network = copied
        self._empty = Snapshot(families, copied.without_routing(), [], [], {})
        self._deadline = deadline

    def load(self, argv: Sequence[str], text: str) -> Tuple[List[Table], List[IpSet]]:
        """Return the tables that a program makes of a text, with the content that their sets have on the node."""

        def run(_copy: Copy) -> List[Table]:
            process.run(argv, text.encode("utf-8", "surrogateescape"), self._deadline.remaining())
            return [_completed(each) for each in tables.read_chains()]

        with copying():
            # Asking for ipsets would load their kernel module.
            used = [each.with_small_content() for each in ipsets.read()] if "-set " in text else []
        loaded = Trial(self._empty._replace(ipsets=used), self._deadline).in_copy([], run, is_traced=False)
        with copying():
            filled = [table._replace(sets=list(_as_on_node(table))) for table in loaded]
        return self._without_empty_sets(filled, used)

    def read(self, name: str) -> List[Table]:
        """Return the node's table of this name, if it has one."""
        with copying():
            found = [_completed(each) for each in tables.read_chains() if str(each) == name]
        return self._without_empty_sets(found, [])[0]

    def decide(
        self, base: BaseChain, probes: Iterable[TrialProbe], skipped: AbstractSet[ChainStep] = frozenset()
    ) -> Dict[TrialProbe, ChainDecision]:
        """Return the decision that each probe would get as the first packet, with some rules emptied.

        Limits, and rules that ban a scanner, act on later packets. So a refusal counts only if all probes before it
        in a fresh copy have met the same. Earlier packets make no firewall more generous.
        """
        table = base.variant(skipped)
        pending = list(dict.fromkeys(probes))
        found: Dict[TrialProbe, ChainDecision] = {}
        while pending:
            decisions = self.in_sequence(base, table, pending)
            found.update(zip(pending, decisions))
            ends = [(each.passes, each.path) for each in decisions]
            alike = next((count for count, end in enumerate(ends) if end != ends[0]), len(ends))
            refused = [each for each in pending[alike:] if base.has_state and not found[each].passes]
            pending = sorted(refused, key=lambda each: found[each].path)
        return found

    def in_sequence(self, base: BaseChain, table: Table, probes: Sequence[TrialProbe]) -> List[ChainDecision]:
        """Return the decisions about probes that follow each other through one fresh copy of a variant."""
        trial = Trial(self._empty._replace(tables=[table], ipsets=list(base.ipsets)), self._deadline)
        links = {link.name: link for link in self.network.links}

        def send_all(copy: Copy) -> List[ChainDecision]:
            routes: Dict[str, str] = {}
            decisions = []
            for probe in probes:
                trial.check_deadline()
                for address, name in ((probe.source, probe.incoming), (probe.destination, probe.outgoing)):
                    if name != NODE and routes.get(address) != name:
                        network.route_through(address, links[name])
                        routes[address] = name
                packet = Packet(probe.source, probe.destination, probe.protocol, 0, probe.port)
                decisions.append(copy.decide(packet, probe.incoming))
            return decisions

        return trial.in_copy([Connection(*probe[:4]) for probe in probes], send_all, is_traced=True)

    def _without_empty_sets(self, found: List[Table], used: List[IpSet]) -> Tuple[List[Table], List[IpSet]]:
        """Give each empty set of addresses a member, so that a probe can show what it is for."""
        numbers = itertools.count(4, 4)

        def filled(each: _Set) -> _Set:
            if each.elements == [] and each.address_length:
                return each.with_only((_MADE_UP[each.address_length] + next(numbers)).packed)
            return each

        return [table._replace(sets=list(map(filled, table.sets))) for table in found], list(map(filled, used))


def _completed(table: Table) -> Table:
    table = tables.with_objects(tables.with_rules(table))
    return table._replace(sets=[each.with_small_content() for each in table.sets])


def _as_on_node(table: Table) -> Iterator[NftSet]:
    """Yield a table's sets. Programs fill named sets after the boot, and a listing leaves their elements out."""
    loaded = {}
    if any(not each.anonymous_name for each in table.sets):
        with contextlib.suppress(FileNotFoundError):
            loaded = {(each.key, each.key_type, each.flags): each for each in sets.read_nftables(*table[:2])}
    for each in table.sets:
        is_filled_later = not each.anonymous_name and (each.address_length or not each.elements)
        on_node = loaded.get((each.key, each.key_type, each.flags)) if is_filled_later else None
        yield on_node.with_small_content() if on_node else each


def families_of(addresses: Iterable[str]) -> List[int]:
    return sorted({socket.AF_INET, *map(family_of, addresses)})
