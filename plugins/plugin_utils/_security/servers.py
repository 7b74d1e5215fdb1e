# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""Judge whether the clients of the VIPs get through the security rules, on a holder and on a standby."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from ipaddress import ip_network

from ...module_utils._cloud.rule_sets import GROUP, Rule, RuleSet
from .admission import EGRESS, INGRESS, admitted, names_group, requests_of
from .links import NOT_FOR_CLIENTS, Link, NodeInterface, RuleFinding, SecurityView, matched_by, rules_for_ports
from .traffic import WITH_PORTS, ConnectionSet, between
from .wording import advice, listed, traffic_text, with_sets


def refused_by_other(
    view: SecurityView, link: Link, nodes: tuple[str, str], listening: ConnectionSet | None, ssh: ConnectionSet
) -> Iterator[RuleFinding]:
    """Yield the clients and the forwarded traffic that one node's interface admits, and another's refuses.

    :param nodes: the node that admits, and the node that may refuse
    :param listening: the ports at which the holder listens for the VIPs; None if that is not known
    :param ssh: the ports of the holder's SSH server
    """
    if not set(nodes) <= set(link.interfaces):
        return
    wide, narrow = (link.interfaces[node] for node in nodes)
    if link.is_routed:
        yield from _missing_pairs(wide, narrow)
    if set(wide.sets) == set(narrow.sets):
        return
    opened = matched_by(link.opened)
    clients = ((link.everyone or ConnectionSet.of()) - NOT_FOR_CLIENTS - ssh - view.own) | opened
    # A port at which nothing listens may still have clients, such as those of a container.
    unused = ConnectionSet() if link.is_routed or listening is None else WITH_PORTS - listening - opened
    for direction in (INGRESS, EGRESS) if link.is_routed else (INGRESS,):
        lost, doubtful = _difference(wide, narrow, direction)
        for traffic, is_certain in (((lost & clients) - unused, True), (doubtful & clients, False)):
            if sources := _admitting(wide, narrow, direction, traffic):
                yield _refusal(wide, narrow, sources, is_certain)
                break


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
    shared = set.intersection(*({r for s in i.sets for r in s.rules if names_group(r)} for i in (wide, narrow)))
    shared = {rule for rule in shared if rule.direction == direction}
    had, has = (
        admitted(
            tuple(each._replace(rules=tuple(r for r in each.rules if r not in shared)) for each in sets), direction
        )
        for sets in (wide.readable, narrow.sets)
    )
    return (had.surely - has.possibly) | (had.possibly - has.possibly.for_any_address()), had.possibly - has.surely


def _admitting(
    wide: NodeInterface, narrow: NodeInterface, direction: str, traffic: ConnectionSet
) -> list[tuple[RuleSet, Rule]]:
    """Return the rules by which `wide` admits some of the traffic. Prefer those that `narrow` lacks."""
    found = [(s, r) for s in wide.sets for r in s.rules if r.direction == direction and requests_of(r) & traffic]
    own = {rule for each in narrow.sets for rule in each.rules}
    return [(each, rule) for each, rule in found if rule not in own] or found


def _refusal(
    wide: NodeInterface, narrow: NodeInterface, sources: Sequence[tuple[RuleSet, Rule]], is_certain: bool
) -> RuleFinding:
    sets, rules = (list(dict.fromkeys(part)) for part in zip(*sources, strict=True))
    verb = "refuses" if is_certain else "may refuse"
    text = f"{narrow} {verb} {listed(map(traffic_text, rules))}, which {wide.node} admits by {listed(sets, ' and ')}"
    if groups := [each for each in sets if each.kind == GROUP and each not in narrow.sets]:
        return RuleFinding(text, f"add {narrow} to {listed(groups, ' and ')}", is_certain)
    return RuleFinding(text, advice(narrow, rules), is_certain)


def closed_ports(link: Link, node: str) -> Iterator[RuleFinding]:
    """Yield each VIP with `ports` that a node's interface is certain to refuse to some of their clients."""
    for vip in link.vips if node in link.interfaces else ():
        interface = link.interfaces[node]
        passing = admitted(interface.sets, INGRESS).possibly
        if closed := [rule for rule in rules_for_ports(vip) if requests_of(rule) - passing]:
            text = (
                f"VIP {vip['name']} has the port {listed(map(traffic_text, closed))}, refused by {with_sets(interface)}"
            )
            yield RuleFinding(text, advice(interface, closed))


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
