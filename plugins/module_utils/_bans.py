# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Decide where a firewall can admit traffic without lifting a ban of its owner, and find the rules that forbid it.

A catch-all refuses all new connections that reach it. Every other rule that drops or rejects is a ban. Rules that
admit clients go behind all bans and before the catch-all, so their place does not depend on what a ban matches.
"""

import socket
from contextlib import suppress
from functools import lru_cache
from ipaddress import ip_network
from typing import Callable, Iterable, Iterator, List, Mapping, NamedTuple, Optional, Sequence, Tuple

ACCEPT, DROP, REJECT, RETURN, JUMP, GOTO = "accept", "drop", "reject", "return", "jump", "goto"
# The verdict of a rule that may do anything, such as one that asks another program or a named map.
UNDECIDED = "undecided"
REFUSALS = (DROP, REJECT)
PROTOCOLS = {"tcp": "6", "udp": "17", "vrrp": "112"}
_ADDRESSES = ("source", "destination")
_SHOWN = 5
_EXPECTED = (
    "Expected only the default policy or the final catch-all of the node's firewall to drop what the inventory names. "
    "The firewall was not changed. To open it yourself, set firewall_provider: none."
)
_ACCEPT_IT = "Accept this traffic in a rule of your own before that one, or change that rule."
_NARROW_IT = " Or narrow `from` to the clients that you accept, or delete the port from the VIP's `ports`."
_MOVE = (
    "cloudvip can add its rule only before that ban. Move the ban up: before the catch-all, and out of a chain "
    "that several rules jump to. In ufw, ban with `ufw deny`. Or delete the ban."
)
_Span = Tuple[int, int]


class PacketTest(NamedTuple):
    """A condition of a rule: a field of `Packets` has one of the values. A value with "@" is the name of a set."""

    field: str
    values: Sequence[str] = ()
    negated: bool = False


# The conditions on no field: the first packet of an ordinary connection meets it, fails it, or nobody can tell.
USUAL, UNUSUAL, UNKNOWN = PacketTest("usual"), PacketTest("usual", (), True), PacketTest("unknown")


class FilterRule(NamedTuple):
    """A rule of iptables, nftables or firewalld.

    :param text: where the rule is and what it says, for messages
    :param verdict: empty if the packet always goes on, as after logging
    :param target: the chain of a jump or goto
    :param own_id: a comparable identity if cloudvip has added the rule; empty for other rules
    :param position: the number by which the parser's caller finds the rule again
    """

    text: str
    tests: Sequence[PacketTest] = ()
    verdict: str = ""
    target: str = ""
    own_id: str = ""
    position: int = -1


FilterChains = Mapping[str, Sequence[FilterRule]]
# A chain, and the index of the rule before which cloudvip's rules go.
Place = Tuple[str, int]
_NEW = FilterRule("cloudvip's new rule", (), ACCEPT)


class Packets(NamedTuple):
    """The first packets of some connections. An empty field may have any value.

    :param is_in_set: returns whether a named set contains an address; without it, sets are unknown
    """

    version: str
    source: str = ""
    destination: str = ""
    protocol: str = ""
    port: str = ""
    incoming: str = ""
    outgoing: str = ""
    is_in_set: Optional[Callable[[str, str], bool]] = None


class Admission(NamedTuple):
    """Traffic that the inventory names. It is cut off if the firewall drops all of its `packets`.

    :param kind: peers, ports or forward
    """

    kind: str
    text: str
    packets: Sequence[Packets]

    @property
    def admitted(self) -> List[Packets]:
        """All that cloudvip's rules admit: a port on any interface, and forwarding back out of an interface."""
        if self.kind == "ports":
            return [each._replace(incoming="") for each in self.packets]
        return [*self.packets, *(each._replace(outgoing=each.incoming) for each in self.packets if each.outgoing)]


def state_tests(states: Iterable[str], negated: bool) -> List[PacketTest]:
    """Return the conditions for a test of the connection's state. To ask for a new connection is no condition."""
    return [] if ("new" in map(str.lower, states)) != negated else [UNUSUAL]


def field_tests(field: str, values: Sequence[str], negated: bool = False) -> List[PacketTest]:
    """Return the conditions for a test of a field; none if every packet from the network passes it."""
    is_any = field in _ADDRESSES and any(value.endswith("/0") for value in values)
    is_any = is_any or (field, *values) == ("protocol", "all")
    if (is_any and not negated) or (negated and (field, *values) == ("incoming", "lo")):
        return []
    return [PacketTest(field, tuple(values), negated)]


@lru_cache(maxsize=None)
def _span(field: str, value: str) -> Optional[_Span]:
    """Return the first and last number of a port, an address, a network or a range. None if it is something else."""
    with suppress(ValueError, OSError):
        if field == "port":
            first, colon, last = value.replace("-", ":").partition(":")
            if not (first + last).isdigit():
                return (socket.getservbyname(value),) * 2
            return int(first or 0), int(last or (65535 if colon else first))
        low, high = (ip_network(end, strict=False) for end in (value.partition("-")[0], value.rpartition("-")[2]))
        # The offset keeps the numbers of IPv4 and IPv6 apart.
        return int(low[0]) + (low.version << 128), int(high[-1]) + (high.version << 128)
    return None


def _has_value(packets: Packets, field: str, value: str) -> Optional[bool]:
    known: str = getattr(packets, field)
    if not known:
        return None
    if value.startswith("@"):
        return packets.is_in_set(value[1:], known) if packets.is_in_set and field in _ADDRESSES else None
    if field in ("port", *_ADDRESSES):
        ours, theirs = _span(field, known), _span(field, value)
        if not ours or not theirs:
            return None
        is_inside = theirs[0] <= ours[0] and ours[1] <= theirs[1]
        return is_inside or (None if theirs[0] <= ours[1] and ours[0] <= theirs[1] else False)
    if value.endswith(("+", "*")):
        return known.startswith(value[:-1])
    return value in (known, PROTOCOLS.get(known))


def _passes(packets: Packets, test: PacketTest) -> Optional[bool]:
    if test.field not in Packets._fields:
        return None if test == UNKNOWN else test == USUAL
    found = {_has_value(packets, test.field, value) for value in test.values}
    return not test.negated if True in found else None if None in found else test.negated


def matches(rule: FilterRule, packets: Packets) -> Optional[bool]:
    """Return True if a rule matches all the packets, False if it matches none, and otherwise None."""
    found = {_passes(packets, test) for test in rule.tests}
    return False if False in found else None if None in found else True


def _is_ban(rule: FilterRule) -> bool:
    """Return whether a rule refuses packets, and is no catch-all, nor the choice of its answer, such as a TCP reset."""
    is_for_all = all(test == USUAL or test.field in ("protocol", "version") for test in rule.tests)
    return rule.verdict in REFUSALS and bool(rule.tests) and not (rule.verdict == REJECT and is_for_all)


def _refuses_all(chains: FilterChains, chain: str, above: Sequence[str] = ()) -> bool:
    """Return whether a chain ends in a catch-all, and lets no packet return."""
    for rule in () if chain in above else chains.get(chain, ()):
        if not rule.tests and (rule.verdict in REFUSALS or _refuses_all(chains, rule.target, (*above, chain))):
            return True
        if rule.verdict in (RETURN, GOTO):
            break
    return False


def without_own(chains: FilterChains) -> FilterChains:
    """Return the owner's rules."""
    return {name: [rule for rule in rules if not rule.own_id] for name, rules in chains.items()}


def place(chains: FilterChains, chain: str, drops: bool, above: Sequence[str] = ()) -> Place:
    """Return the place behind the bans of a chain and before its catch-all. The index counts the owner's rules only.

    :param drops: whether the chain's policy is to drop
    """
    rules = without_own(chains).get(chain, ())
    index = len(rules)
    for number, rule in enumerate(rules):
        is_closing = rule.verdict in REFUSALS or _refuses_all(chains, rule.target)
        if not rule.tests and (is_closing or rule.verdict in (GOTO, RETURN)):
            index, drops = number, drops or is_closing
            break
    target = rules[index].target if index < len(rules) else ""
    if target and target not in above:
        inner = place(chains, target, drops, (*above, chain))
        # A rule in a chain that has several callers would admit their packets too.
        if inner != (target, 0) and sum(rule.target == target for each in chains.values() for rule in each) == 1:
            return inner
    # The logging before a catch-all reports refused packets, so ours go before that too.
    while index and drops and _belongs_to_catch_all(rules[index - 1]):
        index -= 1
    return chain, index


def _belongs_to_catch_all(rule: FilterRule) -> bool:
    return not rule.verdict or (rule.verdict == REJECT and not _is_ban(rule))


def _may_ban(rule: FilterRule) -> bool:
    return bool(rule.target) or rule.verdict not in ("", ACCEPT)


def is_placed(rules: Sequence[FilterRule], own_ids: Sequence[str], index: int) -> bool:
    """Return whether these rules of cloudvip are in a chain, and no rule that matters lies between them and `index`."""
    passed, found = 0, {}
    for rule in rules:
        passed += not rule.own_id
        found[rule.own_id] = passed
    others = [rule for rule in rules if not rule.own_id]
    return all(
        own_id in found and not any(map(_may_ban, others[min(found[own_id], index) : max(found[own_id], index)]))
        for own_id in own_ids
    )


def _decider(chains: FilterChains, chain: str, packets: Packets, above: Sequence[str] = ()) -> Optional[FilterRule]:
    """Return the first rule that decides on all the packets. A goto stands for the return from its chain."""
    for rule in () if chain in above else chains.get(chain, ()):
        matched = matches(rule, packets) if rule.verdict else False
        if matched is None:
            # The owner of a router may have chosen what to forward, and a chain may return all but a few packets.
            is_choice = rule.verdict == ACCEPT and packets.outgoing and UNKNOWN not in rule.tests
            if is_choice or (rule.verdict == RETURN and above):
                return rule
        elif matched and rule.target:
            found = _decider(chains, rule.target, packets, (*above, chain))
            if found and found.verdict not in (RETURN, GOTO):
                return _through(rule, found)
            if rule.verdict == GOTO:
                return rule
        elif matched:
            return rule
    return None


def _reached(chains: FilterChains, chain: str, packets: Packets, above: Sequence[str] = ()) -> Iterator[FilterRule]:
    """Yield each rule that may match the packets if no rule accepts or refuses them."""
    for rule in () if chain in above else chains.get(chain, ()):
        matched = matches(rule, packets) if rule.verdict else False
        if matched is not False:
            yield rule
            inner = _reached(chains, rule.target, packets, (*above, chain)) if rule.target else ()
            yield from (_through(rule, each) for each in inner)
            if matched and rule.verdict == RETURN:
                return


def _through(jump: FilterRule, rule: FilterRule) -> FilterRule:
    """Return a rule that refuses packets with the conditions of the jump that leads to it."""
    if rule.verdict not in REFUSALS or not jump.tests:
        return rule
    return rule._replace(text=f"{jump.text}, which leads to {rule.text}", tests=(*jump.tests, *rule.tests))


def _with_new(chains: FilterChains, where: Place) -> FilterChains:
    rules = list(chains.get(where[0], ()))
    others = [number for number, rule in enumerate(rules) if not rule.own_id]
    rules.insert([*others, len(rules)][where[1]], _NEW)
    return {**chains, where[0]: rules}


def ban_behind(chains: FilterChains, base: str, where: Place, admission: Admission) -> Optional[FilterRule]:
    """Return a ban that the rules for an admission would lift at a place."""
    for packets in admission.admitted:
        is_behind = False
        for rule in _reached(_with_new(chains, where), base, packets):
            if is_behind and _is_ban(rule):
                return rule
            is_behind = is_behind or rule is _NEW
    return None


def problems(
    chains: FilterChains, base: str, where: Place, drops: bool, admissions: Iterable[Admission], move: str = _MOVE
) -> Iterator[str]:
    """Describe each admission that a ban cuts off, or that would lift a ban.

    The rules for peers go before the bans, so that no rate limit can split the cluster. So a ban of a peer is a problem
    too, unless the peer is admitted already.

    :param base: the chain at which the packets begin
    :param where: the result of `place`
    :param drops: whether the policy of `base` is to drop
    :param move: the way out if a ban would be lifted
    """
    own = [rule for rules in chains.values() for rule in rules if rule.own_id]
    before, after = _with_new(chains, where), _with_new(without_own(chains), where)

    def closing(among: FilterChains, packets: Packets) -> Optional[FilterRule]:
        rule = _decider(among, base, packets)
        # A ban of some addresses is meant for them, even if `from` names no other clients.
        if rule and any(test.field == "source" and not test.negated for test in rule.tests):
            return None
        return rule if rule and (rule.verdict in REFUSALS or (drops and rule.verdict in (RETURN, GOTO))) else None

    for admission in admissions:
        kind, text, every = admission
        if kind == "peers":
            rule = _decider(before, base, every[0])
            if rule and rule.verdict == ACCEPT and rule is not _NEW:
                continue
            closed = rule if rule and rule.verdict in REFUSALS and rule.tests else None
        else:
            # Nothing changes if the ban stands before a rule that cloudvip has added earlier.
            is_known = all(any(matches(rule, each) for rule in own) and closing(before, each) for each in every)
            closed = None if is_known or not all(closing(after, each) for each in every) else closing(after, every[0])
        lifted = None if closed else ban_behind(chains, base, where, admission)
        if closed:
            yield f"{text} is dropped by {closed.text}\n  {_ACCEPT_IT}{_NARROW_IT * (kind == 'ports')}"
        elif lifted:
            yield f"admitting {text} would lift {lifted.text}\n  {move}"


def refuse(found: Iterable[str]) -> None:
    """Raise ValueError if there are problems."""
    distinct = list(dict.fromkeys(found))
    if distinct:
        more = [f"and {len(distinct) - _SHOWN} more"] if len(distinct) > _SHOWN else []
        raise ValueError("\n- ".join([_EXPECTED, *distinct[:_SHOWN], *more]))
