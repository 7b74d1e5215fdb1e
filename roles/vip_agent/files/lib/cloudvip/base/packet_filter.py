# SPDX-License-Identifier: GPL-3.0-or-later
"""Predict whether iptables or nftables rules drop forwarded traffic, or traffic from the other nodes.

No packet is sent. The rules are evaluated for the first packet of an IPv4 connection, of which only a few fields are
known. A rule that tests other fields may or may not match. A packet counts as lost only if no rule can accept it.
"""

import contextlib
import json
import re
import shlex
import socket
from ipaddress import IPv4Network
from typing import Any, Dict, Iterable, Iterator, List, NamedTuple, Optional, Sequence, Set, Tuple

from cloudvip.base import process
from cloudvip.base.nftables import JSON, TERSE, Nftables

_ACCEPT, _DROP, _RETURN = "accept", "drop", "return"
_VERDICTS = {"ACCEPT": _ACCEPT, "DROP": _DROP, "REJECT": _DROP, "RETURN": _RETURN, "QUEUE": _ACCEPT, "NFQUEUE": _ACCEPT}
_NUMBERS = {"tcp": "6", "udp": "17", "vrrp": "112"}
# Map the match options of iptables and nft to the fields of a packet. The nodes use the same source and destination
# port.
_OPTIONS = {"-s": "source", "-p": "protocol", "--dport": "port", "--dports": "port", "--sport": "port"}
_KEYS = {
    "ip saddr": "source",
    "ip protocol": "protocol",
    "l4proto": "protocol",
    "udp dport": "port",
    "tcp dport": "port",
}
_ADDRESSES = {"-s": "source", "-d": "destination", "ip saddr": "source", "ip daddr": "destination"}
# Our own nftables table is not evaluated: it drops only what the inventory asks for.
OWN_TABLE = "inet cloudvip"
# Seconds for listing a named set. The kernel's effort grows with the square of the size: 500,000 addresses take 10 s.
_SET_TIMEOUT = 2.0
# The first and the last address of an IPv4 network, as numbers.
_Span = Tuple[int, int]


class NotUnderstoodError(process.ProcessError):
    """The firewall's rules were listed, but one of them could not be parsed."""


class Packet(NamedTuple):
    """A hypothetical packet to evaluate the rules for.

    A forwarded packet has only its `incoming` and `outgoing` interface. A packet for this node has an empty `outgoing`,
    and also `source`, `protocol` and `port`.
    """

    incoming: str
    outgoing: str
    source: str = ""
    protocol: str = ""
    port: int = 0

    @property
    def hook(self) -> str:
        """The netfilter hook that filters this packet."""
        return "forward" if self.outgoing else "input"

    def matches(self, field: str, value: Any) -> Optional[bool]:
        """Return whether the packet's `field` matches `value`, in iptables or nft syntax. None means unknown."""
        if not self.source:
            return None
        if isinstance(value, dict):
            ((kind, inner),) = value.items()
            if kind == "set":
                found = [self.matches(field, each) for each in inner]
                return True if True in found else None if None in found else False
            value = "{addr}/{len}".format(**inner) if kind == "prefix" else ":".join(map(str, inner))
        text = str(value)
        if text.startswith("@"):
            return None
        if field == "protocol":
            return text in (self.protocol, _NUMBERS[self.protocol])
        with contextlib.suppress(ValueError, OSError):
            if field == "source":
                first, last = _span(text)
                return first <= _span(self.source)[0] <= last
            return int(text.partition(":")[0]) <= self.port <= int(text.rpartition(":")[2])
        return None


class FirewallRule(NamedTuple):
    """A firewall rule, evaluated for one packet.

    matches: None if the packet's known fields do not decide it.
    verdict: accept, drop, return, the name of a chain or another target, or empty.
    address_test: the field and the value of an address test, if that is the rule's only undecided condition.
    """

    matches: Optional[bool]
    verdict: str
    goto: bool = False
    address_test: Tuple[str, Any] = ("", "")


class BaseChain(NamedTuple):
    """A base chain on the packet's netfilter hook, with all chains of its table that it may jump to."""

    program: str
    table: str
    chain: str
    policy: str
    chains: Dict[str, List[FirewallRule]]

    def __str__(self) -> str:
        return f"{self.program}, table {self.table}, chain {self.chain}"

    def drops(self) -> bool:
        """Return whether this chain is certain to drop the packet."""
        verdicts = self._verdicts(self.chain)
        return _ACCEPT not in verdicts and not (_RETURN in verdicts and self.policy == _ACCEPT)

    def blocks(self, chain: str, field: str) -> Iterator[Any]:
        """Yield the networks and sets that `chain`, or one it jumps to, always drops as "source" or "destination"."""
        for rule in self.chains[chain]:
            leads_on = rule.verdict in self.chains
            tested, value = rule.address_test
            if tested == field and (rule.verdict == _DROP or (leads_on and self._verdicts(rule.verdict) == {_DROP})):
                yield value
            elif rule.matches and leads_on:
                yield from self.blocks(rule.verdict, field)

    def _verdicts(self, chain: str) -> Set[str]:
        """Return the verdicts that the packet can reach in `chain`: any of accept, drop and return."""
        verdicts: Set[str] = set()
        for rule in self.chains[chain]:
            # Skip non-terminating targets such as LOG, after which the packet continues to the next rule.
            if rule.matches is False or rule.verdict not in (_ACCEPT, _DROP, _RETURN, *self.chains):
                continue
            found = self._verdicts(rule.verdict) if rule.verdict in self.chains else {rule.verdict}
            goes_on = rule.verdict in self.chains and not rule.goto and _RETURN in found
            verdicts |= found - {_RETURN} if goes_on else found
            if rule.matches and not goes_on:
                return verdicts
        return verdicts | {_RETURN}


def dropped_packets(packets: Iterable[Packet]) -> Dict[Packet, BaseChain]:
    """Map each packet that the firewall drops to the chain that drops it. Raises process.ProcessError."""
    return Ruleset().dropped_packets(packets)


@contextlib.contextmanager
def _parsing() -> Iterator[None]:
    try:
        yield
    except (ValueError, LookupError, TypeError, AttributeError, RecursionError) as error:
        raise NotUnderstoodError(f"a rule is not understood: {error!r}") from error


class Ruleset:
    """A snapshot of this node's iptables and nftables rules. The constructor and the methods raise ProcessError."""

    def __init__(self) -> None:
        # iptables-nft and iptables-legacy can be in use together, and each lists only its own rules.
        self._iptables = {name: _output_of(f"{name}-save") for name in ("iptables", "iptables-legacy")}
        self._parsed: Dict[Packet, List[BaseChain]] = {}
        self._spans: Dict[Tuple[str, str], List[_Span]] = {}
        # The named sets that blocks() could not list, each with its table.
        self.unread_sets: List[str] = []
        with _parsing():
            self._nft = _ruleset()

    def named_ports(self) -> Set[int]:
        """Return the destination ports, and the ends of their ranges, that any rule tests."""
        tests = re.findall(r"--dports? (\S+)", " ".join(self._iptables.values()))
        expressions = (each for entry in self._nft for each in entry.get("rule", {}).get("expr", ()))
        tests += [text for text in map(str, expressions) if "'dport'" in text]
        return set(map(int, re.findall(r"\d+", " ".join(tests))))

    def names_interface(self, table: str, name: str) -> bool:
        """Return whether a rule of an nftables table names an interface, or has a wildcard for it."""
        rules = json.dumps(
            [entry["rule"]["expr"] for entry in self._nft if "rule" in entry and _table_of(entry) == table]
        )
        return any(_name_matches(name, text) for text in re.findall(r'"([^"]*)"', rules))

    def dropped_packets(self, packets: Iterable[Packet]) -> Dict[Packet, BaseChain]:
        """Map each packet that the firewall drops to the first chain that drops it."""
        with _parsing():
            return {
                packet: chain for packet in packets for chain in reversed(self._chains_for(packet)) if chain.drops()
            }

    def blocks(
        self, tests: Iterable[Tuple[Packet, str]], networks: Sequence[IPv4Network]
    ) -> Dict[IPv4Network, Tuple[IPv4Network, BaseChain]]:
        """Map each network that is blocked, wholly or in part, to the network in the rule and its chain.

        tests: the packets, each with the field that is in the networks, "source" or "destination".
        """
        with _parsing():
            values = {
                (chain.table, str(value)): (value, chain)
                for packet, field in tests
                for chain in self._chains_for(packet)
                for value in chain.blocks(chain.chain, field)
            }
            for key in sorted(values.keys() - self._spans.keys()):
                self._spans[key] = list(_spans(self._elements(key[0], values[key][0])))
        ends = [(network, *_span(str(network))) for network in networks]
        lowest, highest = min((each[1] for each in ends), default=0), max((each[2] for each in ends), default=0)
        found = {}
        for key, (_value, chain) in values.items():
            for first, last in (span for span in self._spans[key] if span[0] <= highest and span[1] >= lowest):
                for network, low, high in ends:
                    if first <= high and last >= low and network not in found:
                        found[network] = IPv4Network((first, 32 - (last - first).bit_length())), chain
        return found

    def _elements(self, table: str, value: Any) -> Any:
        """Return the elements of an address test's value, which may be the name of a set."""
        if isinstance(value, dict):
            return value.get("set", [value])
        if not str(value).startswith("@"):
            return [value]
        try:
            listed = process.run(["nft", "--json", "list", "set", *table.split(), value[1:]], timeout=_SET_TIMEOUT)
        except process.ProcessError:
            self.unread_sets.append(f"{table} {value[1:]}")
            return []
        return json.loads(listed)["nftables"][-1]["set"].get("elem", [])

    def _chains_for(self, packet: Packet) -> List[BaseChain]:
        if packet not in self._parsed:
            self._parsed[packet] = list(self._filters(packet))
        return self._parsed[packet]

    def _filters(self, packet: Packet) -> Iterator[BaseChain]:
        seen = set()
        for program, text in self._iptables.items():
            for chain in _iptables(program, text, packet):
                seen.add(("ip " + chain.table, chain.chain))
                yield chain
        # Skip the chains that iptables has listed, because nft cannot decode all rules that iptables creates.
        yield from (chain for chain in _nftables(self._nft, packet) if (chain.table, chain.chain) not in seen)


def _output_of(*argv: str) -> str:
    """Run a program and return its stdout, or an empty string if it is not installed. Raises ProcessError."""
    try:
        return process.run(argv).decode("utf-8", "replace")
    except process.ProcessError as error:
        if isinstance(error.__cause__, FileNotFoundError):
            return ""
        raise


def _ruleset() -> List[Any]:
    """Return the JSON entries of the nftables tables that filter input or forwarding, except our own tables.

    Named sets come without their elements. nftables 1.0 fetches those all the same, unless it lists the whole ruleset.
    """
    try:
        nftables = Nftables()
    except OSError:
        return []

    def listed(what: str) -> Any:
        return json.loads(nftables.run("list " + what, JSON | TERSE))["nftables"]

    with contextlib.closing(nftables):
        # Before 1.1, nftables garbles the JSON of a table with exactly one flag, such as `dormant` or `owner`.
        would_garble = re.search(r"^\tflags \w+$", nftables.run("list ruleset", TERSE), re.MULTILINE)
        entries = listed("chains" if would_garble else "ruleset")
        hooked = {_table_of(entry) for entry in entries if entry.get("chain", {}).get("hook") in ("input", "forward")}
        tables = sorted(table for table in hooked if not table.startswith(OWN_TABLE))
        if would_garble:
            return [entry for table in tables for entry in listed("table " + table)]
    return [entry for entry in entries if _table_of(entry) in tables]


def _table_of(entry: Any) -> str:
    (body,) = entry.values()
    return f"{body.get('family')} {body.get('table')}"


def _name_matches(name: str, pattern: str) -> bool:
    """Return whether an interface name matches a rule's pattern. The wildcard is "+" in iptables and "*" in nft."""
    return name.startswith(pattern[:-1]) if pattern[-1:] in ("+", "*") else name == pattern


def _all(matches: Sequence[Optional[bool]]) -> Optional[bool]:
    return False if False in matches else None if None in matches else True


def _deciding(matches: Sequence[Optional[bool]], address_test: Tuple[str, Any]) -> Tuple[str, Any]:
    """Return the address test if the rule's match depends on that alone, and otherwise an empty one."""
    return address_test if False not in matches and matches.count(None) == 1 else ("", "")


def _span(network: str) -> _Span:
    """Parse an address or a prefix, much faster than ipaddress does. Raises ValueError and OSError."""
    address, _slash, length = network.partition("/")
    number, hosts = int.from_bytes(socket.inet_pton(socket.AF_INET, address), "big"), 0xFFFFFFFF >> int(length or 32)
    return number & ~hosts, number | hosts


def _spans(elements: Iterable[Any]) -> Iterator[_Span]:
    for each in elements:
        # Skip all but addresses and prefixes.
        with contextlib.suppress(ValueError, KeyError, OSError):
            yield _span("{addr}/{len}".format(**each["prefix"]) if isinstance(each, dict) else str(each))


def _iptables(program: str, text: str, packet: Packet) -> Iterator[BaseChain]:
    for table in re.split(r"^\*", text, flags=re.MULTILINE)[1:]:
        chains: Dict[str, List[FirewallRule]] = {}
        policy = ""
        for line in table.splitlines():
            if line.startswith(":"):
                name, word = line[1:].split()[:2]
                chains[name] = []
                policy = word if name == packet.hook.upper() else policy
            elif line.startswith("-A"):
                _flag, name, *words = shlex.split(line) if '"' in line else line.split()
                chains[name].append(_iptables_rule(words, packet))
        if policy:
            yield BaseChain(program, table.split()[0], packet.hook.upper(), _VERDICTS[policy], chains)


def _iptables_rule(words: Sequence[str], packet: Packet) -> FirewallRule:
    matches: List[Optional[bool]] = []
    index, named = 0, ("", "")
    while index < len(words):
        word, value = words[index], "".join(words[index + 1 : index + 2])
        expected = words[index - 1] != "!" if index else True
        if word in ("-j", "-g"):
            return FirewallRule(_all(matches), _VERDICTS.get(value, value), word == "-g", _deciding(matches, named))
        if word in _ADDRESSES and expected:
            named = _ADDRESSES[word], value
        if word in ("-i", "-o"):
            matches.append(_name_matches(packet.incoming if word == "-i" else packet.outgoing, value) is expected)
        elif word in ("--ctstate", "--state"):
            matches.append(("NEW" in value.split(",")) is expected)
        elif word in _OPTIONS:
            found = packet.matches(_OPTIONS[word], {"set": value.split(",")})
            matches.append(None if found is None else found is expected)
        elif word not in ("-m", "--comment", "!"):
            matches.append(None)
        # Not every option has a value.
        index += 1 if word == "!" or (word != "--comment" and value.startswith(("-", "!"))) else 2
    return FirewallRule(_all(matches), "")


def _nftables(ruleset: Sequence[Any], packet: Packet) -> Iterator[BaseChain]:
    tables: Dict[str, Dict[str, List[FirewallRule]]] = {}
    made = [entry["chain"] for entry in ruleset if "chain" in entry]
    for chain in made:
        tables.setdefault(f"{chain['family']} {chain['table']}", {})[chain["name"]] = []
    for rule in (entry["rule"] for entry in ruleset if "rule" in entry):
        table = f"{rule['family']} {rule['table']}"
        tables[table][rule["chain"]] += _nftables_rules(rule["expr"], packet)
    for chain in made:
        table = f"{chain['family']} {chain['table']}"
        if chain.get("hook") == packet.hook and chain["family"] in ("ip", "inet"):
            yield BaseChain("nft", table, chain["name"], chain.get("policy", _ACCEPT), tables[table])


def _nftables_rules(expressions: Sequence[Any], packet: Packet) -> Iterator[FirewallRule]:
    """Convert an nftables rule to FirewallRules, one per verdict map entry."""
    matches: List[Optional[bool]] = []
    named: Tuple[str, Any] = ("", "")
    for expression in expressions:
        ((kind, value),) = expression.items()
        if kind == "match" and _lacks_header(value["left"], packet):
            return
        if kind == "match":
            found = _matches(value["left"], value["right"], packet) if value["op"] in ("==", "!=", "in") else None
            matches.append(None if found is None else found is (value["op"] != "!="))
            if _key(value["left"]) in _ADDRESSES and value["op"] == "==":
                named = _ADDRESSES[_key(value["left"])], value["right"]
        elif kind == "vmap":
            data = value["data"]
            for key, verdict in data["set"] if isinstance(data, dict) else ():
                yield FirewallRule(
                    _all([*matches, _among(_packet_value(value["key"], packet), key)]), *_verdict(verdict)
                )
            if not isinstance(data, dict):
                yield FirewallRule(None, _ACCEPT)
        elif _verdict(expression)[0]:
            yield FirewallRule(_all(matches), *_verdict(expression), _deciding(matches, named))
        elif kind not in ("counter", "log"):
            matches.append(None)


def _verdict(expression: Any) -> Tuple[str, bool]:
    ((kind, value),) = expression.items()
    if kind in ("jump", "goto"):
        return value["target"], kind == "goto"
    return {"accept": _ACCEPT, "queue": _ACCEPT, "drop": _DROP, "reject": _DROP, "return": _RETURN}.get(kind, ""), False


def _lacks_header(left: Any, packet: Packet) -> bool:
    """Return whether a match tests a protocol header that the packet lacks. It then fails, even with `!=`."""
    header = left.get("payload", {}).get("protocol") if isinstance(left, dict) else None
    return header == "ip6" or (header in ("tcp", "udp", "icmp", "icmpv6") and packet.protocol not in ("", header))


def _key(left: Any) -> str:
    named = (left.get("payload") or left.get("meta") or {}) if isinstance(left, dict) else {}
    return str(named.get("key") or f"{named.get('protocol')} {named.get('field')}")


def _matches(left: Any, right: Any, packet: Packet) -> Optional[bool]:
    key = _key(left)
    return packet.matches(_KEYS[key], right) if key in _KEYS else _among(_packet_value(left, packet), right)


def _packet_value(left: Any, packet: Packet) -> Optional[str]:
    """Return the packet's value for the left side of an nft match: None if unknown, "" if the packet has none."""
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
        # The packet has no conntrack status, such as dnat.
        "ct status": "",
    }
    return facts.get(f"{kind} {key}")


def _among(known: Optional[str], right: Any) -> Optional[bool]:
    """Return whether `known` is among the values on the right side of a match; None if unknown or a named set."""
    if known is None or (isinstance(right, str) and right.startswith("@")):
        return None
    if isinstance(right, (list, dict)):
        return any(_among(known, part) for part in (right.values() if isinstance(right, dict) else right))
    return _name_matches(known, str(right))
