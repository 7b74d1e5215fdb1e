# SPDX-License-Identifier: GPL-3.0-or-later
"""Name the rule of the copy that has decided about a packet, from the kernel's trace."""

import contextlib
import socket
from typing import Dict, FrozenSet, Iterable, List, NamedTuple, Optional, Sequence, Set, Tuple

from cloudvip.base import process
from cloudvip.base.netcopy import legacy, messages, tables
from cloudvip.base.netcopy.fates import FirewallRule, Leg
from cloudvip.base.netcopy.messages import CopyError, as_name, as_number, values
from cloudvip.base.netcopy.tables import Expression, NftRule, Table
from cloudvip.base.nftables import list_foreign_table, listed_rule

_TABLE = 1
_CHAIN = 2
_HANDLE = 3
_VERDICT = 5
_PACKET = 6
_NETWORK_HEADER = 8
_POLICY = 16
_DROP, _ACCEPT, _STOLEN, _QUEUE = range(4)
_RETURN, _GOTO, _JUMP = range(0xFB, 0xFE)
# What the copy lacks, by the expressions and the extensions of iptables that ask for it.
_MISSING = {
    **dict.fromkeys(("socket", "tproxy", "TPROXY"), "the node's sockets"),
    **dict.fromkeys(("owner", "cgroup", "meta skuid", "meta skgid", "meta cgroup"), "the program that sends a packet"),
    **dict.fromkeys(("xfrm", "policy", "meta ipsec"), "IPsec"),
    **dict.fromkeys(("queue", "QUEUE", "NFQUEUE"), "a program that reads a queue"),
    **dict.fromkeys(("synproxy", "SYNPROXY", "osf"), "a real client's handshake"),
    **dict.fromkeys(("mac", "physdev", "ether"), "a neighbour's MAC address or a bridge's port"),
}
_META_KEYS = {10: "meta skuid", 11: "meta skgid", 23: "meta cgroup", 25: "meta ipsec"}
_IPTABLES = {"ip": "iptables", "ip6": "ip6tables"}
_OF_IPTABLES = ("raw", "mangle", "nat", "filter", "security")


class _Event(NamedTuple):
    """handle: 0 at the end of a chain. verdict: a number above _QUEUE if the packet goes on in this table.

    target: the chain to which the rule jumps.
    """

    family: int
    table: str
    chain: str
    handle: int
    verdict: int
    target: str


class ChainStep(NamedTuple):
    """A rule, by its chain and its index there. The chain's length stands for its end."""

    chain: str
    position: int


class ChainDecision(NamedTuple):
    """What a base chain has done with a packet.

    path: the jumps that have led to the deciding rule, and that rule. If the policy has decided, it leads to the place
    at which the packet has left the chains. matched: the rules that have matched it, and have let it go on.
    """

    passes: bool
    path: Tuple[ChainStep, ...]
    matched: FrozenSet[ChainStep] = frozenset()


class Tracer:
    """Follows the packets of the calling thread's namespace. The methods raise OSError and ProcessError.

    unnamed: the tables whose rules the caller knows by their chain and position. They ask for nothing that matters.
    """

    def __init__(
        self, copied: Sequence[Table], legacy_programs: Iterable[str], unnamed: str, stack: contextlib.ExitStack
    ) -> None:
        self._tables = {(table.family, table.name): table for table in copied}
        self._unnamed = unnamed
        self._counters = {program: legacy.Counters(program) for program in legacy_programs}
        self._rules: Dict[Tuple[int, str, str], List[NftRule]] = {}
        self._listings: Dict[str, str] = {}
        self._texts: Dict[_Event, Tuple[str, str]] = {}
        self._drops: Dict[Tuple[_Event, ...], Tuple[FirewallRule, str]] = {}
        self._channel: Optional[socket.socket] = None
        if copied:
            tables.make(tables.tracing(), {}, ())
            self._channel = tables.open_trace(stack)

    def follow(self, leg: Leg, names_accepts: bool) -> Leg:
        """Return `leg`, the way of the packet that was just sent, with the rule that has dropped the packet, if any.

        names_accepts: also list the rules that have accepted the packet, for `cloudvip explain`.
        """
        received = messages.pending(self._channel) if self._channel else []
        if leg.arrival and not names_accepts:
            return leg
        events = self._events(received)
        if names_accepts:
            ends = (end for end, each in enumerate(events, 1) if each.verdict == _ACCEPT and each.handle)
            # A packet that learning.py has stopped has passed its first rules twice.
            leg = leg._replace(accepted_by=tuple(dict.fromkeys(self._rule(events[:end]) for end in ends)))
        if leg.arrival:
            return leg
        for end, event in enumerate(events, 1):
            if event.verdict in (_DROP, _STOLEN, _QUEUE):
                rule, doubt = self._drop(tuple(events[:end]))
                return leg._replace(dropped_by=rule, doubt=doubt)
        counters = self._counters.get(legacy.program_of(leg.packet.family))
        dropped_by, extensions = counters.last_drop() if counters else (None, ())
        return leg._replace(dropped_by=dropped_by, doubt=_doubt(extensions))

    def decision(self) -> ChainDecision:
        """Return the decision about the latest packet, in a copy with one base chain. Raises CopyError."""
        calls: List[Tuple[ChainStep, int]] = []
        matched: Set[ChainStep] = set()
        path: Tuple[ChainStep, ...] = ()
        for event in self._events(messages.pending(self._channel) if self._channel else []):
            step = ChainStep(event.chain, self._position(event) if event.handle else len(self._rules_of(event)))
            way = (*(call for call, _verdict in calls), step)
            if event.verdict <= _QUEUE:
                return ChainDecision(event.verdict == _ACCEPT, way if event.handle else path or way, frozenset(matched))
            if event.verdict in (_JUMP, _GOTO):
                calls.append((step, event.verdict))
                matched.add(step)
            elif event.verdict == _RETURN or not event.handle:
                path = way
                # The packet goes on behind the latest jump. A goto does not return.
                jumps = [depth for depth, (_call, verdict) in enumerate(calls) if verdict == _JUMP]
                del calls[max(jumps, default=0) :]
            else:
                matched.add(step)
        raise CopyError("a packet has not reached the firewall's rules")

    def _events(self, received: Iterable[bytes]) -> List[_Event]:
        bodies = [(body[0], values(body[4:])) for data in received for _kind, _index, body in messages.split(data)]
        # The copy's interfaces announce themselves to IPv6's multicast groups, at any time.
        stray = {found[_PACKET] for _family, found in bodies if _is_multicast(found.get(_NETWORK_HEADER, b""))}
        events = (_event(family, found) for family, found in bodies if found[_PACKET] not in stray)
        return [each for each in events if (each.family, each.table) in self._tables]

    def _drop(self, events: Tuple[_Event, ...]) -> Tuple[FirewallRule, str]:
        if events not in self._drops:
            last = events[-1]
            rule = self._rule(events)
            passed: List[NftRule] = []
            foreign_chains = () if rule.table == self._unnamed else rule.chains
            for chain in foreign_chains:
                in_chain = self._rules_of(last._replace(chain=chain))
                has_ended_here = chain == last.chain and last.handle
                passed += in_chain[: rule.position + 1] if has_ended_here else in_chain
            self._drops[events] = rule, doubt_of(passed)
        return self._drops[events]

    def _rule(self, events: Sequence[_Event]) -> FirewallRule:
        """Return the rule of the last event."""
        last = events[-1]
        table = self._tables[last.family, last.table]
        # The verdict of the base chain before has ended its events.
        first = max((index for index, each in enumerate(events[:-1], 1) if each.verdict <= _QUEUE), default=0)
        chains = tuple(dict.fromkeys(each.chain for each in events[first:]))
        program, text = self._words(last)
        jumps = [each for each in events[first:] if each.target == last.chain and str(table) != self._unnamed]
        reached_by = self._words(jumps[-1])[1] if jumps else ""
        name = str(table) if program == "nft" else table.name
        base = events[first].chain
        return FirewallRule(
            program, name, last.chain, text, base, tuple(sorted(chains)), self._position(last), reached_by
        )

    def _position(self, event: _Event) -> int:
        return [rule.handle for rule in self._rules_of(event)].index(event.handle) if event.handle else -1

    def _words(self, event: _Event) -> Tuple[str, str]:
        if event not in self._texts:
            self._texts[event] = self._text(self._tables[event.family, event.table], event, self._position(event))
        return self._texts[event]

    def _text(self, table: Table, event: _Event, position: int) -> Tuple[str, str]:
        """Return the program that has made a rule, and the rule in its words."""
        number = f"number {position + 1}" if event.handle else ""
        if str(table) == self._unnamed:
            return "nft", number
        program = _IPTABLES.get(tables.FAMILIES[table.family])
        if program and table.name in _OF_IPTABLES:
            # This fails for a chain that only has such a table's name.
            with contextlib.suppress(process.ProcessError, IndexError):
                listed = process.run([program + "-nft", "--table", table.name, "--list-rules", event.chain])
                lines = listed.decode("utf-8", "replace").splitlines()
                rules = [line.split(" ", 2)[2] for line in lines if line.startswith("-A ")]
                return program, rules[position] if event.handle else ""
        return "nft", (listed_rule(self._listing(table), event.handle) if event.handle else "") or number

    def _listing(self, table: Table) -> str:
        """Return a table in the words of nft, or an empty text if that cannot list it."""
        name = str(table)
        if name not in self._listings:
            self._listings[name] = ""
            with contextlib.suppress(process.ProcessError):
                self._listings[name] = list_foreign_table(name)
        return self._listings[name]

    def _rules_of(self, event: _Event) -> List[NftRule]:
        key = (event.family, event.table, event.chain)
        if key not in self._rules:
            self._rules[key] = tables.read_rules(self._tables[event.family, event.table], event.chain)
        return self._rules[key]


def _is_multicast(header: bytes) -> bool:
    return len(header) >= 40 and header[0] >> 4 == 6 and header[24] == 0xFF


def _event(family: int, found: Dict[int, bytes]) -> _Event:
    verdict = values(found.get(_VERDICT, b""))
    # The upper bytes of a drop or a queue have its reason or number. A jump and the like are negative.
    code = as_number(found.get(_POLICY) or verdict[1]) & 0xFF
    handle = as_number(found.get(_HANDLE, b""))
    return _Event(family, as_name(found[_TABLE]), as_name(found[_CHAIN]), handle, code, as_name(verdict.get(2, b"")))


def _kind(expression: Expression) -> str:
    found = values(expression.data)
    if expression.name == "meta":
        return _META_KEYS.get(as_number(found[2]), "")
    if expression.name == "payload" and not as_number(found[2]) and as_number(found[3]) == 6:
        # The source in the link's header.
        return "ether"
    return expression.kind


def doubt_of(rules: Iterable[NftRule]) -> str:
    """Return why these rules may act otherwise on the node than in the copy, or an empty text."""
    return _doubt(_kind(each) for rule in rules for each in rule.expressions)


def _doubt(kinds: Iterable[str]) -> str:
    missing = sorted({_MISSING[kind] for kind in kinds if kind in _MISSING})
    return f"a rule on the way depends on {' and on '.join(missing)}" if missing else ""
