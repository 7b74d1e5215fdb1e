# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Judge whether the connections that routers synchronise also survive a failover in the cloud's security rules.

The new holder's interfaces track none of them, so their answers need a rule of their own.
"""

from __future__ import annotations

from collections.abc import Iterator
from functools import reduce
from ipaddress import ip_network
from itertools import groupby
from operator import and_
from typing import NamedTuple

from ...module_utils._cloud.rule_sets import LIST, Rule, RuleSet
from .admission import CLIENT_PORT, CLIENT_PORTS, EGRESS, OPPOSITE, admitted, names_group, only, requests_of
from .links import NOT_FOR_CLIENTS, Link, RuleFinding, matched_by
from .routers import Router
from .traffic import EVERYONE, TCP, UDP, ConnectionSet, addresses, between, collapsed, port_ranges
from .wording import PEERS, advice, listed, traffic_text

# A stateless rule for the answers from a higher port would admit requests too.
_SERVER_PORTS = ConnectionSet.of(ports=(1, CLIENT_PORTS[0] - 1))
# A source port that SNAT may choose and no client does. Rules may leave out lower ones, where the cluster has its own.
_LOW_PORT = 10000
_MOST_NETWORKS = 3
_DRILL = "run playbooks/drill.yml while such a connection is open"
_NO_RULE = (
    "no rule of this cloud admits only answers, and the new holder's interfaces do not know the connections "
    "(docs/security-rules.md#connection-sync)"
)


class _Tracked(NamedTuple):
    """Forwarded traffic that a stateful rule admits. source: see `advice`. is_lost: no rule admits its answers."""

    link: Link
    source: RuleSet | None
    rule: Rule
    is_lost: bool


def needs_tracking(router: Router, local: ConnectionSet) -> Iterator[RuleFinding]:
    """Yield a finding if forwarded traffic passes an interface only by stateful rules.

    :param local: the ports at which the node itself listens. Rules for them are taken as meant for the node
    """
    view = router.view
    links = router.routed(router.view.synced_group)
    ignored = (
        NOT_FOR_CLIENTS | local | view.own | matched_by(r for link in links for r in link.opened).for_any_address()
    )
    found = [each for link in links for way in OPPOSITE for each in _tracked(router, link, way, ignored)]
    lost = [each for each in found if each.is_lost] if view.declares_routing(view.synced_group) else []
    by_link = groupby(lost or found, lambda each: each.link.interfaces[router.node])
    places = (f"{interface} admits {listed(traffic_text(each.rule) for each in some)}" for interface, some in by_link)
    text = f"{listed(places, ', and ', 3)} only by stateful rules, so these connections"
    if lost:
        # Include the other interfaces on their way, for which it is not known.
        ports = matched_by(each.rule for each in lost).for_any_address()
        steps: dict[tuple[Link, RuleSet | None], list[Rule]] = {}
        for each in (each for each in found if requests_of(each.rule) & ports):
            steps.setdefault((each.link, each.source), []).append(each.rule._replace(is_stateless=True))
        remedy = "\n".join(advice(view, link, router.node, rules, source) for (link, source), rules in steps.items())
        yield RuleFinding(f"{text} would not survive a failover", remedy if view.needs_stateless else _NO_RULE)
    elif found:
        yield RuleFinding(f"{text} may not survive a failover", _DRILL, is_certain=False)


def _tracked(router: Router, link: Link, way: str, ignored: ConnectionSet) -> Iterator[_Tracked]:
    """Yield the routed traffic that this link admits only through the cloud's tracking of connections.

    The tracked state stays with the old holder in a failover, so such traffic needs a stateless rule to survive.
    """
    far = router.passable(link, way)
    is_nat = link.is_nat_gateway and way == EGRESS
    saved, answered = _without_tracking(router, link, way, is_nat)
    every = dict.fromkeys(each.sets for each in link.interfaces.values())
    passing = reduce(and_, (admitted(each, way, port).surely for each in every for port in CLIENT_PORTS))
    ports_onwards = router.onwards(link, way) & _SERVER_PORTS
    # This is quick, unlike the look at each of thousands of customers.
    if not (ports_onwards - saved - ignored) & far:
        return
    for peer in _peers(router, link, way):
        network = between([peer if "/" in peer else EVERYONE[4]])
        ports = ports_onwards - (network - passing).for_any_address()
        # No rule has to save what the customers' filters stop anyway.
        ports &= (network & far).for_any_address()
        # Of a route's destination or of an unknown network, only a part may be in use.
        is_vague = "/" not in peer or (way == EGRESS and link.is_first and not is_nat)
        routed = (network & far & ports) - ignored
        unsaved = routed - ((saved & far).for_any_address() if is_vague else saved)
        if not unsaved:
            continue
        unanswered = routed - ((answered & far).for_any_address() if is_vague else answered)
        for protocol, span, traffic in _by_port_range(ports):
            if traffic & unsaved:
                rule = Rule(way, str(protocol), peer, span)
                yield _Tracked(link, _source(link, way, traffic & network), rule, bool(traffic & unanswered))


def _without_tracking(router: Router, link: Link, way: str, is_nat: bool) -> tuple[ConnectionSet, ConnectionSet]:
    """Return the connections whose answers pass untracked: by a rule that survives a failover, and by any rule."""
    sets = link.interfaces[router.node].sets
    # The internet's answers come from no member of a group. A prefix list may have any address.
    answering = only(sets, lambda rule: not (is_nat and names_group(rule)) or rule.peer.startswith("pl-"))
    saving = only(sets, lambda rule: rule.is_stateless) if router.view.needs_stateless else answering
    samples = (CLIENT_PORT,) if router.view.client_ports(link, way) == CLIENT_PORTS else (CLIENT_PORT, _LOW_PORT)
    saved = reduce(and_, (admitted(saving, way, port, tracks=False).possibly for port in samples))
    answered = reduce(and_, (admitted(answering, way, port, tracks=False).possibly for port in samples))
    return saved, answered


def _by_port_range(ports: ConnectionSet) -> Iterator[tuple[int, tuple[int, int], ConnectionSet]]:
    """Yield the protocol, the ports and the connections of each range of TCP or UDP ports in a set."""
    for protocol in (TCP, UDP):
        for span in port_ranges(ports, protocol):
            yield protocol, span, ConnectionSet.of(protocol, ports=span)


def _peers(router: Router, link: Link, way: str) -> list[str]:
    """Return the far ends of a link's stateful rules. A wide rule gets the known networks, or a placeholder."""
    found = []
    known = router.known(link, way)
    rules = (r for each in link.interfaces[router.node].sets for r in each.rules if r.direction == way)
    for peer in dict.fromkeys(rule.peer for rule in rules if not (rule.is_stateless or names_group(rule))):
        is_wide = peer == EVERYONE[4] or not link.is_first
        within = [each for each in known if is_wide and not between([each]) - between([peer])]
        found += _summarised(within, peer) or [PEERS[way] if peer == EVERYONE[4] else peer]
    return list(dict.fromkeys(found))


def _summarised(networks: list[str], peer: str) -> list[str]:
    """Return few networks for many: the smallest one around them if a rule for `peer` has it, or else their runs."""
    if len(networks) <= _MOST_NETWORKS:
        return networks
    spans = list(map(addresses, networks))
    around = ip_network(networks[0])
    while between(networks) - between([str(around)]):
        around = around.supernet()
    # A customer's own network is private, and so is a range that the user has set aside for all of them.
    is_meant = around.is_private and not between([str(around)]) - between([peer])
    return [str(around)] if is_meant else collapsed(spans)


def _source(link: Link, way: str, traffic: ConnectionSet) -> RuleSet | None:
    """Return a group, or else a list, that all nodes have, and that admits the traffic by itself."""
    first, *others = link.interfaces.values()
    shared = (each for each in first.sets if all(each in other.sets for other in others))
    admitting = (each for each in shared if not traffic - admitted((each,), way).surely)
    return min(admitting, key=lambda each: each.kind == LIST, default=None)
