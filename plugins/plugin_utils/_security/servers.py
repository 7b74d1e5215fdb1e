# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Judge whether the clients of the VIPs get through the security rules, on a holder and on a standby."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from ipaddress import ip_network
from typing import NamedTuple

from ...module_utils._cloud.rule_sets import GROUP, Rule, RuleSet
from .admission import EGRESS, INGRESS, admitted, names_group, only, requests_of
from .links import Link, NodeInterface, RuleFinding, SecurityView, matched_by, rules_for_ports
from .traffic import ALL_PORTS, ALL_PROTOCOLS, EVERYONE, TCP, UDP, ConnectionSet, between, network_of
from .wording import advice, listed, traffic_text, with_sets

_Sources = Sequence[tuple[RuleSet, Rule]]


class LinkClients(NamedTuple):
    """The connections that matter on a link, in one direction.

    :param certain: a difference in these is a fault
    :param possible: a difference in these is untested
    :param declared: the connections that the inventory names; None if it names none for the group
    """

    certain: ConnectionSet
    possible: ConnectionSet
    declared: ConnectionSet | None


def refused_by_other(
    view: SecurityView, link: Link, nodes: tuple[str, str], clients: Callable[[str], LinkClients]
) -> Iterator[RuleFinding]:
    """Yield the clients and the forwarded traffic that the first node's interface admits, and the second's refuses."""
    if not set(nodes) <= set(link.interfaces):
        return
    wide, narrow = (link.interfaces[node] for node in nodes)
    if link.is_routed:
        is_declared = not link.vips or view.declares_routing(link.group)
        yield from (each._replace(is_declared=is_declared) for each in _missing_pairs(wide, narrow))
    if set(wide.sets) == set(narrow.sets):
        return
    directions = (INGRESS, EGRESS) if link.is_routed else (INGRESS,)
    for direction in directions:
        lost, doubtful = _difference(wide, narrow, direction)
        certain, possible, declared = clients(direction)
        if sources := _admitting(wide, narrow, direction, lost & certain):
            remedy = _remedy(view, link, narrow, sources, declared)
            yield RuleFinding(_refusal(wide, narrow, "refuses", sources), remedy, is_declared=declared is not None)
        elif sources := _admitting(wide, narrow, direction, doubtful & possible):
            remedy = "if the VIPs' clients need that, give all nodes the same security groups"
            yield RuleFinding(_refusal(wide, narrow, "may refuse", sources), remedy, is_certain=False)


def _missing_pairs(wide: NodeInterface, narrow: NodeInterface) -> Iterator[RuleFinding]:
    """Yield a finding if `narrow` may not forward a network for which `wide` has an allowed address pair."""
    if narrow.address_pairs is None:
        return
    # A pair for a single address is a VIP, possibly of another cluster.
    networks = (each for each in wide.address_pairs or () if ip_network(each, strict=False).num_addresses > 1)
    allowed = between(narrow.address_pairs)
    if missing := [each for each in networks if between([each]) - allowed]:
        text = f"{narrow} drops forwarded packets from {listed(missing)}, which {wide.node} may send"
        yield RuleFinding(text, f"add {listed(missing)} to the allowed address pairs of the port of {narrow}")


def _difference(wide: NodeInterface, narrow: NodeInterface, direction: str) -> tuple[ConnectionSet, ConnectionSet]:
    """Return the connections that `wide` admits and `narrow` is certain to refuse, and those that it may refuse."""
    # A rule that names a group, and that both have, admits the same addresses on both.
    both = [{r._replace(is_stateless=False) for s in each.sets for r in s.rules} for each in (wide, narrow)]
    shared = {rule for rule in both[0] & both[1] if names_group(rule) and rule.direction == direction}
    had, has = (
        admitted(only(sets, lambda rule: rule._replace(is_stateless=False) not in shared), direction)
        for sets in (wide.readable, narrow.sets)
    )
    own = {rule.peer for rule in both[0] - shared}
    of_groups = had.possibly - has.possibly.for_any_address() - matched_by(r for r in shared if r.peer in own)
    return (had.surely - has.possibly) | of_groups, had.possibly - has.surely


def _admitting(wide: NodeInterface, narrow: NodeInterface, direction: str, traffic: ConnectionSet) -> _Sources:
    """Return the rules by which `wide` admits some of the traffic. Prefer those that `narrow` lacks."""
    found = [(s, r) for s in wide.sets for r in s.rules if r.direction == direction and requests_of(r) & traffic]
    own = {rule for each in narrow.sets for rule in each.rules}
    # A stateless rule that both have admits nothing on `narrow` if that lacks the rule for its answers.
    rest = traffic - ConnectionSet.union(requests_of(rule) for _each, rule in found if rule not in own)
    return [(each, rule) for each, rule in found if rule not in own or requests_of(rule) & rest]


def _refusal(wide: NodeInterface, narrow: NodeInterface, verb: str, sources: _Sources) -> str:
    sets, rules = zip(*sources, strict=True)
    return f"{narrow} {verb} {listed(map(traffic_text, rules))}, which {wide.node} admits by {listed(sets, ' and ')}"


def _remedy(
    view: SecurityView, link: Link, narrow: NodeInterface, sources: _Sources, declared: ConnectionSet | None
) -> str:
    """Advise joining the other node's groups, unless they admit more than the inventory declares."""
    groups = [each for each, _rule in sources]
    rules = [rule for _each, rule in sources]
    if declared is not None:
        rules = [each for rule in rules for each in _within(rule, declared)]
    more = (r for each in groups for r in each.rules if r not in rules and not any(r in s.rules for s in narrow.sets))
    if all(each.kind == GROUP and each not in narrow.sets for each in groups) and (declared is None or not any(more)):
        return f"add {narrow} to {listed(groups, ' and ')}"
    return advice(view, link, narrow.node, (rule._replace(is_stateless=False) for rule in rules))


def _within(rule: Rule, declared: ConnectionSet) -> Iterator[Rule]:
    """Yield rules for the part of a rule's traffic that is declared."""
    if not requests_of(rule) - declared:
        yield rule
        return
    for (first, last), peers, ports in (requests_of(rule) & declared).boxes:
        peer = rule.peer if names_group(rule) and network_of(peers) in EVERYONE.values() else network_of(peers)
        protocols = [str(each) for each in range(first, last + 1) if first == last or each in (TCP, UDP)]
        for protocol in ["all"] if (first, last) == ALL_PROTOCOLS else protocols:
            yield Rule(rule.direction, protocol, peer, None if ports == ALL_PORTS else ports)


def closed_ports(view: SecurityView, link: Link, node: str) -> Iterator[RuleFinding]:
    """Yield each VIP with `ports` that a node's interface is certain to refuse to some of their clients."""
    if node not in link.interfaces:
        return
    for vip in link.vips:
        interface = link.interfaces[node]
        passing = admitted(interface.sets, INGRESS).possibly
        if closed := [rule for rule in rules_for_ports(vip) if requests_of(rule) - passing]:
            text = (
                f"VIP {vip['name']} has the port {listed(map(traffic_text, closed))}, refused by {with_sets(interface)}"
            )
            yield RuleFinding(text, advice(view, link, node, closed))


def admits_clients(view: SecurityView, interface: NodeInterface, traffic: ConnectionSet) -> bool:
    """Return whether an interface may admit any of the traffic from others than the nodes."""
    return bool((admitted(interface.sets, INGRESS).possibly & traffic) - view.own)


def unread(view: SecurityView) -> Iterator[RuleFinding]:
    """Yield each list or group whose rules could not be read."""
    affected: dict[RuleSet, list[NodeInterface]] = {}
    for interface in (each for link in view.links for each in link.interfaces.values()):
        for each in (each for each in interface.sets if each.problem):
            affected.setdefault(each, []).append(interface)
    for each, interfaces in affected.items():
        yield RuleFinding(
            f"the rules of {each} cannot be read, which apply to {listed(interfaces)}", each.problem, False
        )
