# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether the rules of iptables and nftables drop what a router forwards between two interfaces.

No packet is sent. The rules are followed for the first packet of an IPv4 connection, of which only the interfaces are
known: a rule that asks for more may match or not. A packet counts as lost if no rule can let it through.
"""

import ctypes
import json
import re
import shlex
from itertools import combinations
from typing import Any, Dict, Iterator, List, NamedTuple, Optional, Sequence, Set, Tuple

from cloudvip.base import process

_ACCEPT, _DROP, _RETURN = "accept", "drop", "return"
_VERDICTS = {"ACCEPT": _ACCEPT, "DROP": _DROP, "REJECT": _DROP, "RETURN": _RETURN, "QUEUE": _ACCEPT, "NFQUEUE": _ACCEPT}
_JSON = 1 << 4
# What it drops, the inventory has asked for.
OWN_TABLE = "inet cloudvip"


class Packet(NamedTuple):
    """The interfaces by which it comes and goes."""

    incoming: str
    outgoing: str


class Rule(NamedTuple):
    """matches: None if the interfaces do not tell. verdict: one of the three, or the name of a chain; else empty."""

    matches: Optional[bool]
    verdict: str
    goto: bool = False


class Filter(NamedTuple):
    """A chain through which the kernel sends all that it forwards, with those that it leads to."""

    program: str
    table: str
    chain: str
    policy: str
    chains: Dict[str, List[Rule]]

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


def lost(interfaces: Sequence[str]) -> Dict[Packet, Filter]:
    """Between which of these interfaces nothing passes, and by which chain. Raises process.ProcessError.

    What may pass in one direction only, somebody has wanted so.
    """
    found = {}
    try:
        rules = _Rules()
        for one, other in combinations(interfaces, 2):
            there, back = (rules.dropping(packet) for packet in (Packet(one, other), Packet(other, one)))
            if there and back:
                found[Packet(one, other)] = there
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
    """What `nft --json list ruleset` says; firewalld brings the library along, and not the program."""
    try:
        library = ctypes.CDLL("libnftables.so.1")
    except OSError:
        return []
    library.nft_ctx_new.restype = ctypes.c_void_p
    library.nft_ctx_get_output_buffer.restype = ctypes.c_char_p
    context = ctypes.c_void_p(library.nft_ctx_new(0))
    library.nft_ctx_output_set_flags(context, _JSON)
    library.nft_ctx_buffer_output(context)
    library.nft_ctx_buffer_error(context)
    failed = library.nft_run_cmd_from_buffer(context, b"list ruleset")
    said = library.nft_ctx_get_output_buffer(context)
    if failed or not said:
        raise process.ProcessError("nftables does not show its rules")
    ruleset: List[Any] = json.loads(said.decode("utf-8", "replace"))["nftables"]
    return ruleset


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
                policy = word if name == "FORWARD" else policy
            elif line.startswith("-A"):
                _, name, *words = shlex.split(line)
                chains[name].append(_iptables_rule(words, packet))
        if policy:
            yield Filter(program, table.split()[0], "FORWARD", _VERDICTS[policy], chains)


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
        elif word not in ("-m", "--comment", "!"):
            matches.append(None)
        place += 1 if word == "!" else 2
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
        if chain.get("hook") == "forward" and chain["family"] in ("ip", "inet") and table != OWN_TABLE:
            yield Filter("nft", table, chain["name"], chain.get("policy", _ACCEPT), tables[table])


def _nftables_rules(expressions: Sequence[Any], packet: Packet) -> Iterator[Rule]:
    """More than one for a map of verdicts."""
    matches: List[Optional[bool]] = []
    for expression in expressions:
        ((kind, value),) = expression.items()
        if kind == "match":
            found = _among(_known(value["left"], packet), value["right"])
            matches.append(None if found is None else found is (value["op"] != "!="))
        elif kind == "vmap":
            data = value["data"]
            for key, verdict in data["set"] if isinstance(data, dict) else ():
                yield Rule(_all([*matches, _among(_known(value["key"], packet), key)]), *_verdict(verdict))
            if not isinstance(data, dict):
                yield Rule(None, _ACCEPT)
        elif _verdict(expression)[0]:
            yield Rule(_all(matches), *_verdict(expression))
        elif kind == "xt":
            matches.append(None)


def _verdict(expression: Any) -> Tuple[str, bool]:
    ((kind, value),) = expression.items()
    if kind in ("jump", "goto"):
        return value["target"], kind == "goto"
    return {"accept": _ACCEPT, "queue": _ACCEPT, "drop": _DROP, "reject": _DROP, "return": _RETURN}.get(kind, ""), False


def _known(left: Any, packet: Packet) -> Optional[str]:
    """What the packet has there; None if that is not known, and nothing if it has none."""
    if not isinstance(left, dict):
        return None
    ((kind, value),) = left.items()
    if kind == "payload" and value.get("protocol") == "ip6":
        return ""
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
