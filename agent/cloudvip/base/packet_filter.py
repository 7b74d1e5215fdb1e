# SPDX-License-Identifier: GPL-3.0-or-later
"""Predict whether iptables or nftables rules drop forwarded traffic, or traffic from other nodes and from clients.

No packet is sent. The rules are evaluated for the first packet of a connection, of which only a few fields are known.
A rule that tests other fields may or may not match. A packet counts as lost only if no rule can accept it.
"""

import contextlib
import functools
import json
import re
import shlex
import socket
from ipaddress import IPv4Network
from typing import Any, Dict, Iterable, Iterator, List, NamedTuple, Optional, Sequence, Tuple

from cloudvip.base import port_sets, process
from cloudvip.base.nftables import JSON, TERSE, Nftables

_ACCEPT, _DROP, _RETURN, _DNAT, _REDIRECT = "accept", "drop", "return", "dnat", "redirect"
_VERDICTS = {
    **dict.fromkeys(("ACCEPT", "QUEUE", "NFQUEUE"), _ACCEPT),
    **dict.fromkeys(("DROP", "REJECT"), _DROP),
    "DNAT": _DNAT,
    "REDIRECT": _REDIRECT,
    "RETURN": _RETURN,
}
_NUMBERS = {"tcp": "6", "udp": "17", "vrrp": "112"}
# Map the match options of iptables and nft to the fields of a packet.
_FIELDS = {
    **dict.fromkeys(("-s", "ip saddr", "ip6 saddr"), "source"),
    **dict.fromkeys(("-d", "ip daddr", "ip6 daddr"), "destination"),
    **dict.fromkeys(("-p", "ip protocol", "ip6 nexthdr", "l4proto"), "protocol"),
    **dict.fromkeys(("-i", "iifname", "iif"), "incoming"),
    **dict.fromkeys(("-o", "oifname", "oif"), "outgoing"),
}
_PORTS = {
    **dict.fromkeys(("--dport", "--dports", "tcp dport", "udp dport", "th dport"), "destination"),
    **dict.fromkeys(("--sport", "--sports", "tcp sport", "udp sport", "th sport"), "source"),
}
_ADDRESSES = {"-s": "source", "-d": "destination", "ip saddr": "source", "ip daddr": "destination"}
# Our own nftables table is not evaluated: it drops only what the inventory asks for.
OWN_TABLE = "inet cloudvip"
# Seconds for listing a named set. The kernel's effort grows with the square of the size: 500,000 addresses take 10 s.
_SET_TIMEOUT = 2.0
# With more chains than this in our own table, the other tables are listed one by one.
_MANY_CHAINS = 1000
# The first and the last address of a network, as numbers.
_Span = Tuple[int, int]
# The source of a packet that may come from any address, or its outgoing interface if that may be any.
ANYONE = "anyone"
# The chain that Docker reserves for the user's rules.
DOCKER_USER = "DOCKER-USER"


class NotUnderstoodError(process.ProcessError):
    """The firewall's rules were listed, but one of them could not be parsed."""


class Packet(NamedTuple):
    """A hypothetical packet to evaluate the rules for.

    A forwarded packet has only its `incoming` and `outgoing` interface. A packet for this node has an empty `outgoing`,
    and also a `protocol` and a `source`, which is an address, a network or ANYONE.

    port: the source and destination port of a packet from another node; 0 for a client's packet to any port.
    destination: empty if unknown. The packet is IPv4, unless this is an IPv6 address.
    other_incoming: the interfaces on which the packet may arrive instead of `incoming`.
    is_translated: destination NAT has changed the packet.
    """

    incoming: str
    outgoing: str
    source: str = ""
    protocol: str = ""
    port: int = 0
    destination: str = ""
    other_incoming: Tuple[str, ...] = ()
    is_translated: bool = False

    @property
    def hook(self) -> str:
        return "forward" if self.outgoing else "input"

    @property
    def family(self) -> str:
        """The name of the packet's IP version in nftables."""
        return "ip6" if ":" in self.destination else "ip"

    def matches(self, field: str, value: Any) -> Optional[bool]:
        """Return whether the packet's `field` matches `value`, in iptables or nft syntax. None means unknown."""
        known = getattr(self, field)
        if field in ("incoming", "outgoing") and known != ANYONE:
            answers = {_among(name, value) for name in (known, *self.other_incoming * (field == "incoming"))}
            return answers.pop() if len(answers) == 1 else None
        if known in ("", ANYONE) or str(value).startswith("@"):
            return None
        if isinstance(value, dict) and "set" in value:
            found = [self.matches(field, each) for each in value["set"]]
            return True if True in found else None if None in found else False
        if field == "protocol":
            return None if isinstance(value, dict) else str(value) in (known, _NUMBERS[known])
        for first, last in _spans([value]):
            low, high = _span(known)
            return True if first <= low and high <= last else None if first <= high and low <= last else False
        return None

    def port_test(self, side: str, value: Any, expected: bool) -> Tuple[Optional[bool], int]:
        """Evaluate a test of the "source" or "destination" port. Return FirewallRule's `matches` and `ports`."""
        try:
            ports = port_sets.parse(value) if expected else port_sets.ALL ^ port_sets.parse(value)
        except ValueError:
            return None, port_sets.ALL
        if not self.source:
            return None, port_sets.ALL
        if side == "destination" or self.port:
            return True, ports
        # A client sends from an unprivileged port, or from the destination port as NTP and IKE do.
        return None, port_sets.ALL if ports & port_sets.UNPRIVILEGED else ports


class FirewallRule(NamedTuple):
    """A firewall rule, evaluated for one packet.

    matches: None if the packet's known fields do not decide it.
    verdict: accept, drop, return, dnat, redirect, the name of a chain or another target, or empty.
    address_test: the field and the value of an address test, if that is the rule's only undecided condition.
    ports: the destination ports to which `matches` applies. The rule matches no others.
    may_name_source: it tests the source against something that is not evaluated, such as a named set.
    """

    matches: Optional[bool]
    verdict: str
    goto: bool = False
    address_test: Tuple[str, Any] = ("", "")
    ports: int = port_sets.ALL
    may_name_source: bool = False


class BaseChain(NamedTuple):
    """A base chain on the packet's netfilter hook, with all chains of its table that it may jump to."""

    program: str
    table: str
    chain: str
    policy: str
    chains: Dict[str, List[FirewallRule]]

    def __str__(self) -> str:
        return f"{self.program}, table {self.table}, chain {self.chain}"

    def closed_ports(self, ports: int, skips_undecided: bool = False) -> int:
        """Return those of the destination `ports` at which this chain is certain to drop the packet.

        skips_undecided: assume that rules which may or may not match, such as blocklists and allowlists, do not.
        """
        verdicts = self._verdicts(self.chain, ports, skips_undecided)
        return ports & ~(verdicts.get(_ACCEPT, 0) | (verdicts.get(_RETURN, 0) if self.policy == _ACCEPT else 0))

    def translated_ports(self) -> int:
        """Return the destination ports at which this chain may send the packet to another address or port."""
        verdicts = self._verdicts(self.chain)
        return verdicts.get(_DNAT, 0) | verdicts.get(_REDIRECT, 0)

    def forwarded_ports(self) -> int:
        """Return the destination ports at which a rule that is certain to match sends the packet to another address."""
        return self._verdicts(self.chain, skips_undecided=True).get(_DNAT, 0)

    def reachable_rules(self, chain: str) -> Iterator[FirewallRule]:
        """Yield the rules that may match in `chain`, and in the chains that it may jump to."""
        for rule in (rule for rule in self.chains.get(chain, ()) if rule.matches is not False):
            yield rule
            yield from self.reachable_rules(rule.verdict)

    def blocks(self, chain: str, field: str) -> Iterator[Any]:
        """Yield the networks and sets that `chain`, or one it jumps to, always drops as "source" or "destination"."""
        for rule in self.chains[chain]:
            leads_on = rule.verdict in self.chains
            tested, value = rule.address_test
            if tested == field and set(self._verdicts(rule.verdict) if leads_on else [rule.verdict]) == {_DROP}:
                yield value
            elif rule.matches and leads_on:
                yield from self.blocks(rule.verdict, field)

    def _verdicts(self, chain: str, ports: int = port_sets.ALL, skips_undecided: bool = False) -> Dict[str, int]:
        """Map each verdict that the packet can reach in `chain` to those of the `ports` at which it can."""
        verdicts: Dict[str, int] = {}
        for rule in self.chains[chain]:
            leads_on = rule.verdict in self.chains
            may_match = rule.matches or (rule.matches is None and not skips_undecided)
            # Skip non-terminating targets such as LOG, after which the packet continues to the next rule.
            matched = ports & rule.ports if may_match and (leads_on or rule.verdict in _VERDICTS.values()) else 0
            if not matched:
                continue
            found = self._verdicts(rule.verdict, matched, skips_undecided) if leads_on else {rule.verdict: matched}
            going_on = found.pop(_RETURN, 0) if leads_on and not rule.goto else 0
            for verdict, reaching in found.items():
                verdicts[verdict] = verdicts.get(verdict, 0) | reaching
            if rule.matches:
                ports = ports ^ matched | going_on
        return {**verdicts, _RETURN: verdicts.get(_RETURN, 0) | ports} if ports else verdicts


@contextlib.contextmanager
def _parsing() -> Iterator[None]:
    try:
        yield
    except (ValueError, LookupError, TypeError, AttributeError, RecursionError) as error:
        raise NotUnderstoodError(f"a rule is not understood: {error!r}") from error


class Ruleset:
    """A snapshot of this node's iptables and nftables rules. The constructor and the methods raise ProcessError."""

    def __init__(self) -> None:
        self._iptables: Dict[str, str] = {}
        self._parsed: Dict[Packet, List[Tuple[str, BaseChain]]] = {}
        self._spans: Dict[Tuple[str, str], List[_Span]] = {}
        # The named sets that blocks() could not list, each with its table.
        self.unread_sets: List[str] = []
        with _parsing():
            self._nft = _ruleset()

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
                packet: chain
                for packet in packets
                for chain in reversed(self._chains_for(packet))
                if chain.closed_ports(1 << packet.port)
            }

    def closed_ports(self, packet: Packet, skips_undecided: bool = False) -> List[Tuple[int, BaseChain]]:
        """Return each chain that filters a client's packet, after the set of the ports that it closes.

        Ports that destination NAT may send elsewhere, such as a container's, never count as closed.
        """
        ports = port_sets.ALL ^ self.translated_ports(packet)
        with _parsing():
            return [(chain.closed_ports(ports, skips_undecided), chain) for chain in self._chains_for(packet)]

    def translated_ports(self, packet: Packet) -> int:
        """Return the set of the ports at which destination NAT may apply to a client's packet."""
        with _parsing():
            return port_sets.union(chain.translated_ports() for chain in self._chains_for(packet, "prerouting"))

    def published_ports(self, stranger: Packet, client: str) -> int:
        """Return the ports that are closed to `stranger` on the node, but lead it to a container as they do `client`.

        Destination NAT takes a packet past the input chains. Any rule for forwarding that may tell the two sources
        apart counts as the user's own limit.
        """
        with _parsing():
            ports = port_sets.union(chain.forwarded_ports() for chain in self._chains_for(stranger, "prerouting"))
            if not ports:
                return 0
            # The container's address is not known, but an IPv6 packet needs one to be told from IPv4.
            packet = stranger._replace(
                outgoing=ANYONE, destination="::" * (stranger.family == "ip6"), is_translated=True
            )
            for chain, other in zip(self._chains_for(packet), self._chains_for(packet._replace(source=client))):
                rules = list(chain.reachable_rules(chain.chain))
                tests_set = any(rule.may_name_source for rule in rules)
                has_own = any(rule.verdict == _DROP for rule in chain.reachable_rules(DOCKER_USER))
                if tests_set or has_own or rules != list(other.reachable_rules(other.chain)):
                    return 0
            return port_sets.union(chain.closed_ports(ports) for chain in self._chains_for(stranger))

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

    def _chains_for(self, packet: Packet, hook: str = "") -> List[BaseChain]:
        if packet not in self._parsed:
            self._parsed[packet] = list(self._base_chains(packet))
        return [chain for name, chain in self._parsed[packet] if name == (hook or packet.hook)]

    def _base_chains(self, packet: Packet) -> Iterator[Tuple[str, BaseChain]]:
        """Yield each base chain for the packet's IP version, after its hook."""
        seen = set()
        # iptables-nft and iptables-legacy can be in use together, and each lists only its own rules.
        for program in (f"{packet.family}tables", f"{packet.family}tables-legacy"):
            if program not in self._iptables:
                self._iptables[program] = _output_of(f"{program}-save")
            for chain in _iptables(program, self._iptables[program], packet):
                seen.add((f"{packet.family} {chain.table}", chain.chain))
                yield chain.chain.lower(), chain
        # Skip the chains that iptables has listed, because nft cannot decode all rules that iptables creates.
        yield from (each for each in _nftables(self._nft, packet) if (each[1].table, each[1].chain) not in seen)


def _output_of(*argv: str) -> str:
    """Run a program and return its stdout, or an empty string if it is not installed. Raises ProcessError."""
    try:
        return process.run(argv).decode("utf-8", "replace")
    except process.ProcessError as error:
        if isinstance(error.__cause__, FileNotFoundError):
            return ""
        raise


def _ruleset() -> List[Any]:
    """Return the JSON entries of the nftables tables that filter input or forwarding or do NAT, except our own.

    Named sets come without their elements. nftables 1.0 fetches those all the same, unless it lists the whole ruleset.
    """
    try:
        nftables = Nftables()
    except OSError:
        return []

    def listed(what: str) -> Any:
        return json.loads(nftables.run("list " + what, JSON | TERSE))["nftables"]

    def evaluated(entries: Sequence[Any]) -> List[str]:
        hooked = {_table_of(entry) for entry in entries if _is_evaluated(entry.get("chain", {}))}
        return sorted(table for table in hooked if not table.startswith(OWN_TABLE))

    with contextlib.closing(nftables):
        chains = listed("chains")
        # The whole ruleset would have the rules of a router's thousands of networks too.
        is_large = sum(_table_of(entry) == OWN_TABLE for entry in chains) > _MANY_CHAINS
        scopes = ["table " + table for table in evaluated(chains)] if is_large else ["ruleset"]
        text = "".join(nftables.run("list " + scope, TERSE) for scope in scopes)
        # Before 1.1, nftables garbles the JSON of a table with exactly one flag, such as `dormant` or `owner`.
        would_garble = re.search(r"^\tflags \w+$", text, re.MULTILINE)
        entries = chains if would_garble or is_large else listed("ruleset")
        dormant = re.findall(r"(?m)^table (\S+ \S+) \{.*\n\tflags .*dormant", text)
        tables = [table for table in evaluated(entries) if table not in dormant]
        if entries is chains:
            return [entry for table in tables for entry in listed("table " + table)]
    return [entry for entry in entries if _table_of(entry) in tables]


def _is_evaluated(chain: Any) -> bool:
    return chain.get("hook") in ("input", "forward") or (chain.get("hook"), chain.get("type")) == ("prerouting", "nat")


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


@functools.lru_cache(maxsize=1024)
def _span(network: str) -> _Span:
    """Parse an address or a prefix, much faster than ipaddress does. Raises ValueError and OSError."""
    address, _slash, length = network.partition("/")
    packed = socket.inet_pton(socket.AF_INET6 if ":" in address else socket.AF_INET, address)
    number, hosts = int.from_bytes(packed, "big"), (1 << 8 * len(packed)) - 1 >> int(length or 128)
    return number & ~hosts, number | hosts


def _spans(elements: Iterable[Any]) -> Iterator[_Span]:
    for each in elements:
        # Skip all but addresses and prefixes.
        with contextlib.suppress(ValueError, KeyError, OSError):
            yield _span("{addr}/{len}".format(**each["prefix"]) if isinstance(each, dict) else str(each))


def _iptables(program: str, text: str, packet: Packet) -> Iterator[BaseChain]:
    for table in re.split(r"^\*", text, flags=re.MULTILINE)[1:]:
        chains: Dict[str, List[FirewallRule]] = {}
        policies = {}
        for line in table.splitlines():
            if line.startswith(":"):
                name, policies[name] = line[1:].split()[:2]
                chains[name] = []
            elif line.startswith("-A"):
                _flag, name, *words = _words(line)
                chains[name].append(_iptables_rule(words, packet))
        for name in (name for name in (packet.hook.upper(), "PREROUTING") if policies.get(name, "-") != "-"):
            yield BaseChain(program, table.split()[0], name, _VERDICTS[policies[name]], chains)


@functools.lru_cache(maxsize=4096)
def _words(line: str) -> Sequence[str]:
    return shlex.split(line) if '"' in line else line.split()


def _iptables_rule(words: Sequence[str], packet: Packet) -> FirewallRule:
    matches: List[Optional[bool]] = []
    index, named, ports = 0, ("", ""), port_sets.ALL
    while index < len(words) and False not in matches:
        word, value = words[index], "".join(words[index + 1 : index + 2])
        expected = words[index - 1] != "!" if index else True
        if word in ("-j", "-g"):
            verdict = _VERDICTS.get(value, value)
            by_set = "--match-set" in words or "--src-range" in words
            return FirewallRule(_all(matches), verdict, word == "-g", _deciding(matches, named), ports, by_set)
        if word in _ADDRESSES and expected:
            named = _ADDRESSES[word], value
        if word in ("--ctstate", "--state"):
            states = value.split(",")
            matches.append(("NEW" in states or (packet.is_translated and "DNAT" in states)) is expected)
        elif word == "--dst-type" and packet.destination:
            matches.append(("LOCAL" in value.split(",")) is expected)
        elif word in _PORTS:
            found, tested = packet.port_test(_PORTS[word], {"set": value.split(",")}, expected)
            matches.append(found)
            ports &= tested
        elif word in _FIELDS:
            found = packet.matches(_FIELDS[word], value)
            matches.append(None if found is None else found is expected)
        elif word not in ("-m", "--comment", "!"):
            matches.append(None)
        # Not every option has a value.
        index += 1 if word == "!" or (word != "--comment" and value.startswith(("-", "!"))) else 2
    return FirewallRule(_all(matches), "")


def _nftables(ruleset: Sequence[Any], packet: Packet) -> Iterator[Tuple[str, BaseChain]]:
    tables: Dict[str, Dict[str, List[FirewallRule]]] = {}
    made = [entry["chain"] for entry in ruleset if "chain" in entry]
    for chain in made:
        tables.setdefault(f"{chain['family']} {chain['table']}", {})[chain["name"]] = []
    for rule in (entry["rule"] for entry in ruleset if "rule" in entry):
        table = f"{rule['family']} {rule['table']}"
        tables[table][rule["chain"]] += _nftables_rules(rule["expr"], packet)
    for chain in made:
        table = f"{chain['family']} {chain['table']}"
        if "hook" in chain and chain["family"] in (packet.family, "inet"):
            yield chain["hook"], BaseChain("nft", table, chain["name"], chain.get("policy", _ACCEPT), tables[table])


def _nftables_rules(expressions: Sequence[Any], packet: Packet) -> Iterator[FirewallRule]:
    """Convert an nftables rule to FirewallRules, one per verdict map entry."""
    matches: List[Optional[bool]] = []
    named: Tuple[str, Any] = ("", "")
    ports, by_set = port_sets.ALL, False
    for expression in expressions:
        ((kind, value),) = expression.items()
        if False in matches or (kind == "match" and _lacks_header(value["left"], packet)):
            return
        if kind == "match" and value["op"] in ("==", "!=", "in"):
            key, expected = _key(value["left"]), value["op"] != "!="
            if key in _PORTS:
                found, tested = packet.port_test(_PORTS[key], value["right"], expected)
                matches.append(found)
                ports &= tested
            else:
                found = _matches(value["left"], value["right"], packet)
                matches.append(None if found is None else found is expected)
                by_set = by_set or (found is None and _FIELDS.get(key) == "source")
            if key in _ADDRESSES and value["op"] == "==":
                named = _ADDRESSES[key], value["right"]
        elif kind == "vmap":
            data = value["data"]
            for key, verdict in data["set"] if isinstance(data, dict) else ():
                found = _matches(value["key"], key, packet)
                yield FirewallRule(_all([*matches, found]), *_verdict(verdict), ports=ports)
            if not isinstance(data, dict):
                yield FirewallRule(None, _ACCEPT)
        elif _verdict(expression)[0]:
            yield FirewallRule(_all(matches), *_verdict(expression), _deciding(matches, named), ports, by_set)
        elif kind not in ("counter", "log"):
            matches.append(None)


def _verdict(expression: Any) -> Tuple[str, bool]:
    ((kind, value),) = expression.items()
    if kind in ("jump", "goto"):
        return value["target"], kind == "goto"
    return _VERDICTS.get(kind.upper(), ""), False


def _lacks_header(left: Any, packet: Packet) -> bool:
    """Return whether a match tests a protocol header that the packet lacks. It then fails, even with `!=`."""
    header = left.get("payload", {}).get("protocol") if isinstance(left, dict) else None
    if header in ("ip", "ip6"):
        return bool(header != packet.family)
    return header in ("tcp", "udp", "icmp", "icmpv6") and packet.protocol not in ("", header)


def _key(left: Any) -> str:
    named = (left.get("payload") or left.get("meta") or {}) if isinstance(left, dict) else {}
    return str(named.get("key") or f"{named.get('protocol')} {named.get('field')}")


def _matches(left: Any, right: Any, packet: Packet) -> Optional[bool]:
    key = _key(left)
    return packet.matches(_FIELDS[key], right) if key in _FIELDS else _among(_packet_value(left, packet), right)


def _packet_value(left: Any, packet: Packet) -> Optional[str]:
    """Return the packet's value for the left side of an nft match: None if unknown, "" if the packet has none."""
    if not isinstance(left, dict):
        return None
    ((kind, value),) = left.items()
    key = value.get("key") if isinstance(value, dict) else ""
    facts = {
        "meta nfproto": "ipv6" if packet.family == "ip6" else "ipv4",
        "meta protocol": packet.family,
        "ct state": "new",
        "ct status": "dnat" * packet.is_translated,
    }
    return facts.get(f"{kind} {key}")


def _among(known: Optional[str], right: Any) -> Optional[bool]:
    """Return whether `known` is among the values on the right side of a match; None if unknown or a named set."""
    if known is None or (isinstance(right, str) and right.startswith("@")):
        return None
    if isinstance(right, (list, dict)):
        return any(_among(known, part) for part in (right.values() if isinstance(right, dict) else right))
    return _name_matches(known, str(right))
