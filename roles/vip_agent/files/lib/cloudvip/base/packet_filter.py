# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether the rules of iptables and nftables drop what a router forwards, or what the other nodes send.

No packet is sent. The rules are followed for the first packet of an IPv4 connection, of which only a little is
known: a rule that asks for more may match or not. A packet counts as lost if no rule can let it through.
"""

import contextlib
import json
import re
import shlex
from ipaddress import ip_address, ip_network
from typing import Any, Dict, Iterable, Iterator, List, NamedTuple, Optional, Sequence, Set, Tuple

from cloudvip.base import process
from cloudvip.base.nftables import Nftables

_ACCEPT, _DROP, _RETURN = "accept", "drop", "return"
_VERDICTS = {"ACCEPT": _ACCEPT, "DROP": _DROP, "REJECT": _DROP, "RETURN": _RETURN, "QUEUE": _ACCEPT, "NFQUEUE": _ACCEPT}
_NUMBERS = {"udp": "17", "vrrp": "112"}
# What iptables and nft call the fields of a packet. The nodes send from the port that they send to.
_OPTIONS = {"-s": "source", "-p": "protocol", "--dport": "port", "--sport": "port"}
_KEYS = {"ip saddr": "source", "ip protocol": "protocol", "l4proto": "protocol", "udp dport": "port"}
# What it drops, the inventory has asked for.
OWN_TABLE = "inet cloudvip"


class Packet(NamedTuple):
    """The interfaces by which it comes and goes. One for the node itself goes by none, and has the other fields."""

    incoming: str
    outgoing: str
    source: str = ""
    protocol: str = ""
    port: int = 0

    @property
    def hook(self) -> str:
        """Where the kernel filters it."""
        return "forward" if self.outgoing else "input"

    def has(self, field: str, value: Any) -> Optional[bool]:
        """Whether a field has a value, which is written as by iptables or nft. None if that is not known."""
        if isinstance(value, dict):
            ((kind, inner),) = value.items()
            if kind == "set":
                found = [self.has(field, each) for each in inner]
                return True if True in found else None if None in found else False
            value = "{addr}/{len}".format(**inner) if kind == "prefix" else ":".join(map(str, inner))
        text = str(value)
        if not self.source or text.startswith("@"):
            return None
        if field == "protocol":
            return text in (self.protocol, _NUMBERS[self.protocol])
        with contextlib.suppress(ValueError):
            if field == "source":
                return ip_address(self.source) in ip_network(text, strict=False)
            return int(text.partition(":")[0]) <= self.port <= int(text.rpartition(":")[2])
        return None


class Rule(NamedTuple):
    """matches: None if the interfaces do not tell. verdict: one of the three, or the name of a chain; else empty."""

    matches: Optional[bool]
    verdict: str
    goto: bool = False


class Filter(NamedTuple):
    """A chain through which the kernel sends all such packets, with those that it leads to."""

    program: str
    table: str
    chain: str
    policy: str
    chains: Dict[str, List[Rule]]

    def __str__(self) -> str:
        return f"{self.program}, table {self.table}, chain {self.chain}"

    def drops(self) -> bool:
        """Whether the packet is lost here for certain."""
        ends = self._ends(self.chain)
        return _ACCEPT not in ends and not (_RETURN in ends and self.policy == _ACCEPT)

    def _ends(self, chain: str) -> Set[str]:
        """What may become of it there."""
        ends: Set[str] = set()
        for rule in self.chains[chain]:
            # Many targets, such as LOG, let a packet go on to the next rule.
            if rule.matches is False or rule.verdict not in (_ACCEPT, _DROP, _RETURN, *self.chains):
                continue
            found = self._ends(rule.verdict) if rule.verdict in self.chains else {rule.verdict}
            goes_on = rule.verdict in self.chains and not rule.goto and _RETURN in found
            ends |= found - {_RETURN} if goes_on else found
            if rule.matches and not goes_on:
                return ends
        return ends | {_RETURN}


def lost(packets: Iterable[Packet]) -> Dict[Packet, Filter]:
    """Which of these packets do not pass, and in which chain. Raises process.ProcessError."""
    found = {}
    try:
        rules = _Rules()
        for packet in packets:
            chain = rules.dropping(packet)
            if chain:
                found[packet] = chain
    except (ValueError, LookupError, TypeError, AttributeError, RecursionError) as error:
        raise process.ProcessError(f"a rule is not understood: {error!r}") from error
    return found


class _Rules:
    """All rules of this node, as the programs print them."""

    def __init__(self) -> None:
        # Both kinds of iptables may be in use at the same time, and each shows its own only.
        self._iptables = {name: _ask(f"{name}-save") for name in ("iptables", "iptables-legacy")}
        self._nft = _ruleset()

    def dropping(self, packet: Packet) -> Optional[Filter]:
        """The first chain in which it is lost."""
        return next((chain for chain in self._filters(packet) if chain.drops()), None)

    def _filters(self, packet: Packet) -> Iterator[Filter]:
        seen = set()
        for program, text in self._iptables.items():
            for chain in _iptables(program, text, packet):
                seen.add(("ip " + chain.table, chain.chain))
                yield chain
        # nft does not understand all rules that iptables makes.
        yield from (chain for chain in _nftables(self._nft, packet) if (chain.table, chain.chain) not in seen)


def _ask(*argv: str) -> str:
    """What a program says; nothing if it is not there. Raises ProcessError."""
    try:
        return process.run(argv).decode("utf-8", "replace")
    except process.ProcessError as error:
        if isinstance(error.__cause__, FileNotFoundError):
            return ""
        raise


def _ruleset() -> List[Any]:
    """What `nft --json list ruleset` says, without our own tables.

    Before version 1.1, nftables uses freed memory when it prints a table with one flag as JSON, and ours may have one.
    """
    try:
        nftables = Nftables(json=True)
    except OSError:
        return []
    with contextlib.closing(nftables):
        chains = [entry["chain"] for entry in json.loads(nftables.run("list chains"))["nftables"] if "chain" in entry]
        tables = {
            f"{chain['family']} {chain['table']}" for chain in chains if chain.get("hook") in ("input", "forward")
        }
        listed = [nftables.run("list table " + table) for table in sorted(tables) if not table.startswith(OWN_TABLE)]
    return [entry for text in listed for entry in json.loads(text)["nftables"]]


def _is(name: str, pattern: str) -> bool:
    """Whether an interface is meant by what a rule says; iptables and nft have different signs for a beginning."""
    return name.startswith(pattern[:-1]) if pattern[-1:] in ("+", "*") else name == pattern


def _all(matches: Sequence[Optional[bool]]) -> Optional[bool]:
    return False if False in matches else None if None in matches else True


def _iptables(program: str, text: str, packet: Packet) -> Iterator[Filter]:
    for table in re.split(r"^\*", text, flags=re.MULTILINE)[1:]:
        chains: Dict[str, List[Rule]] = {}
        policy = ""
        for line in table.splitlines():
            if line.startswith(":"):
                name, word = line[1:].split()[:2]
                chains[name] = []
                policy = word if name == packet.hook.upper() else policy
            elif line.startswith("-A"):
                _, name, *words = shlex.split(line)
                chains[name].append(_iptables_rule(words, packet))
        if policy:
            yield Filter(program, table.split()[0], packet.hook.upper(), _VERDICTS[policy], chains)


def _iptables_rule(words: Sequence[str], packet: Packet) -> Rule:
    matches: List[Optional[bool]] = []
    place = 0
    while place < len(words):
        word, value = words[place], "".join(words[place + 1 : place + 2])
        expected = words[place - 1] != "!" if place else True
        if word in ("-j", "-g"):
            return Rule(_all(matches), _VERDICTS.get(value, value), word == "-g")
        if word in ("-i", "-o"):
            matches.append(_is(packet.incoming if word == "-i" else packet.outgoing, value) is expected)
        elif word in ("--ctstate", "--state"):
            matches.append(("NEW" in value.split(",")) is expected)
        elif word in _OPTIONS:
            found = packet.has(_OPTIONS[word], value)
            matches.append(None if found is None else found is expected)
        elif word not in ("-m", "--comment", "!"):
            matches.append(None)
        # Not every option has a value.
        place += 1 if word == "!" or (word != "--comment" and value.startswith(("-", "!"))) else 2
    return Rule(_all(matches), "")


def _nftables(ruleset: Sequence[Any], packet: Packet) -> Iterator[Filter]:
    tables: Dict[str, Dict[str, List[Rule]]] = {}
    made = [entry["chain"] for entry in ruleset if "chain" in entry]
    for chain in made:
        tables.setdefault(f"{chain['family']} {chain['table']}", {})[chain["name"]] = []
    for rule in (entry["rule"] for entry in ruleset if "rule" in entry):
        tables[f"{rule['family']} {rule['table']}"][rule["chain"]] += _nftables_rules(rule["expr"], packet)
    for chain in made:
        table = f"{chain['family']} {chain['table']}"
        if chain.get("hook") == packet.hook and chain["family"] in ("ip", "inet"):
            yield Filter("nft", table, chain["name"], chain.get("policy", _ACCEPT), tables[table])


def _nftables_rules(expressions: Sequence[Any], packet: Packet) -> Iterator[Rule]:
    """More than one for a map of verdicts."""
    matches: List[Optional[bool]] = []
    for expression in expressions:
        ((kind, value),) = expression.items()
        if kind == "match" and _lacks_header(value["left"], packet):
            return
        if kind == "match":
            found = _matches(value["left"], value["right"], packet) if value["op"] in ("==", "!=", "in") else None
            matches.append(None if found is None else found is (value["op"] != "!="))
        elif kind == "vmap":
            data = value["data"]
            for key, verdict in data["set"] if isinstance(data, dict) else ():
                yield Rule(_all([*matches, _among(_known(value["key"], packet), key)]), *_verdict(verdict))
            if not isinstance(data, dict):
                yield Rule(None, _ACCEPT)
        elif _verdict(expression)[0]:
            yield Rule(_all(matches), *_verdict(expression))
        elif kind not in ("counter", "log"):
            matches.append(None)


def _verdict(expression: Any) -> Tuple[str, bool]:
    ((kind, value),) = expression.items()
    if kind in ("jump", "goto"):
        return value["target"], kind == "goto"
    return {"accept": _ACCEPT, "queue": _ACCEPT, "drop": _DROP, "reject": _DROP, "return": _RETURN}.get(kind, ""), False


def _lacks_header(left: Any, packet: Packet) -> bool:
    """Whether a rule is about another protocol. It then does not match, not even with `!=`."""
    header = left.get("payload", {}).get("protocol") if isinstance(left, dict) else None
    return header == "ip6" or (header in ("tcp", "udp", "icmp", "icmpv6") and packet.protocol not in ("", header))


def _matches(left: Any, right: Any, packet: Packet) -> Optional[bool]:
    named = (left.get("payload") or left.get("meta") or {}) if isinstance(left, dict) else {}
    key = named.get("key") or f"{named.get('protocol')} {named.get('field')}"
    return packet.has(_KEYS[key], right) if key in _KEYS else _among(_known(left, packet), right)


def _known(left: Any, packet: Packet) -> Optional[str]:
    """What the packet has there; None if that is not known, and nothing if it has none."""
    if not isinstance(left, dict):
        return None
    ((kind, value),) = left.items()
    key = value.get("key") if isinstance(value, dict) else ""
    facts = {
        "meta iifname": packet.incoming,
        "meta iif": packet.incoming,
        "meta oifname": packet.outgoing,
        "meta oif": packet.outgoing,
        "meta nfproto": "ipv4",
        "meta protocol": "ip",
        "ct state": "new",
        # Such as dnat.
        "ct status": "",
    }
    return facts.get(f"{kind} {key}")


def _among(known: Optional[str], right: Any) -> Optional[bool]:
    """Whether it is one of the values that a rule names; a set that has a name is not looked up."""
    if known is None or (isinstance(right, str) and right.startswith("@")):
        return None
    if isinstance(right, (list, dict)):
        return any(_among(known, part) for part in (right.values() if isinstance(right, dict) else right))
    return _is(known, str(right))
