# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Judge whether forwarded traffic gets through the security rules of a router's interfaces."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Sequence
from functools import cache

from ...module_utils._cloud.rule_sets import Rule
from .admission import EGRESS, INGRESS, OPPOSITE, admitted, names_group, requests_of
from .links import FILTERS, NOT_FOR_CLIENTS, Link, RuleFinding, SecurityView, matched_by
from .traffic import EVERYONE, ICMP, TCP, ConnectionSet, addresses, between, collapsed, covering
from .wording import ANY_PORT, PEERS, advice, listed, traffic_text, with_sets

_NOT_MEANT = "if the nodes are not meant to route, set cloudvip_forwarding: none"
_FILL_IN = "fill in the words in capitals, and repeat the rules for each port of TCP or UDP that is to pass"


class Router:
    """The links of one node, between which it forwards."""

    def __init__(self, view: SecurityView, node: str) -> None:
        self.view = view
        self.node = node
        self._links = [link for link in view.links if node in link.interfaces and (link.subnets or not link.vips)]
        # These are needed again for each of a link's networks, of which there may be thousands.
        self.onwards = cache(self._onwards)
        self.named = cache(self._named)
        self._partners = cache(self._find_partners)
        self.beyond = cache(self._beyond)
        self.passable = cache(self._passable)
        self._refusing_partner = cache(self._find_refusing_partner)

    def forwards_nothing(self, group: str) -> Iterator[RuleFinding]:
        """Yield a finding if the routed VIP group could forward nothing but SSH and ICMP."""
        own = self.routed(group)
        # If the filters name all traffic, `refuses_declared` knows better.
        filtered = sum(len(each.names) for link in own for each in link.filters)
        if filtered and filtered == len(FILTERS) * sum(len(link.networks) for link in own):
            return
        if own and not any(self._passes(link, way, self.beyond(link)) for link in own for way in OPPOSITE):
            links = dict.fromkeys(each for link in own for each in (link, *self._partners(link)))
            interfaces = listed((with_sets(link.interfaces[self.node]) for link in links), "; ")
            text = f"the security rules let group {group} forward nothing but SSH and ICMP: {interfaces}"
            pod = max(own, key=lambda link: (bool(link.networks), not link.is_first, bool(link.vips)))
            if self.view.declares_routing(group):
                yield RuleFinding(text, self._advice(pod, self.known(pod, INGRESS), (INGRESS, EGRESS)))
            else:
                yield RuleFinding(text, _NOT_MEANT, is_certain=False)

    def refuses_declared(self, group: str) -> Iterator[RuleFinding]:
        """Yield a finding for each interface that is certain to refuse what `inbound` or `outbound` lets pass."""
        refused: dict[Link, list[Rule]] = {}
        names: dict[Link, list[str]] = {}
        for link, (way, customers, rules) in ((pod, each) for pod in self.routed(group) for each in pod.filters):
            for rule in rules:
                for side, missing in self._refusing(link, rule, customers):
                    refused.setdefault(side, []).extend(missing)
                    names.setdefault(side, []).extend(f"`{FILTERS[way]}` of {name}" for name in customers)
        is_stateless = self.view.needs_stateless and group == self.view.synced_group
        for side, rules in refused.items():
            text = f"{listed(names[side], most=2)} has {listed(map(traffic_text, rules))}"
            # Pings need no stateless rule, which would admit them in both directions.
            needed = (rule._replace(is_stateless=is_stateless and bool(rule.ports)) for rule in dict.fromkeys(rules))
            steps = [advice(self.view, side, self.node, needed)]
            steps += ["fill in the words in capitals"] if any(map(names_group, rules)) else []
            yield RuleFinding(f"{text}, refused by {with_sets(side.interfaces[self.node])}", "\n".join(steps))

    def _refusing(self, link: Link, rule: Rule, customers: Sequence[str]) -> Iterator[tuple[Link, list[Rule]]]:
        """Yield the links that refuse the connections of one rule of a filter, each with the rules that it lacks."""
        ports = requests_of(rule).for_any_address()
        closed = (ports - self._admitted(link, rule.direction)) & between([EVERYONE[4]])
        # Only a part of a network may be in use, so one client or server is enough.
        if closed & link.covering(customers):
            real = (link.networks[name] for name in customers)
            if missing := [each for each in real if not (between([each]) & ports) - closed]:
                yield link, [rule._replace(peer=each) for each in _collapsed(missing)]
        yield from self._refusing_partner(link, rule)

    def _find_refusing_partner(self, link: Link, rule: Rule) -> list[tuple[Link, list[Rule]]]:
        """Return a link towards the peer of a filter's rule, with the rule that it lacks, unless one admits it."""
        ports = requests_of(rule).for_any_address()
        way = OPPOSITE[rule.direction]
        # The cloud sees the real addresses of a mapped peer.
        far = {each: between([rule.peer]) & self.beyond(each) for each in self._partners(link)}
        far |= {each: self.beyond(each) for each in far if between([rule.peer]) & covering(each.mapped.values())}
        sides = [each for each in far if far[each] - self.view.own]
        if not sides or any(self._open(each, way, far[each] & ports) for each in sides):
            return []
        side = min(sides, key=lambda each: (bool(each.networks), not each.is_first))
        peer = PEERS[way] if rule.peer == EVERYONE[4] or side.mapped else rule.peer
        return [(side, [rule._replace(direction=way, peer=peer)])]

    def lacks_address_pairs(self, group: str) -> Iterator[RuleFinding]:
        """Yield a finding for each link whose `networks` no other interface may send packets from."""
        for link in (link for link in self.routed(group) if link.networks):
            ways = [(each.has_snat, each.interfaces[self.node]) for each in self._partners(link) if each is not link]
            if ways and all(not has_snat and each.address_pairs is not None for has_snat, each in ways):
                allowed = between(pair for _snat, each in ways for pair in each.address_pairs or ())
                if missing := listed(each for each in link.known_networks if not between([each]) & allowed):
                    text = f"{ways[0][1]} drops the packets that it forwards from {missing}"
                    yield RuleFinding(text, f"add {missing} to the allowed address pairs of that port on each node")

    def unserved_customers(self, vips: Collection[str], networks: Collection[str]) -> Iterator[RuleFinding]:
        """Yield a finding for each link with customers that could open no connection through the router.

        :param vips: the addresses of the PODs to judge
        :param networks: the `networks` to judge, as the other links know them
        """
        for link in (link for link in self._links if link.is_routed and link.vips):
            # `refuses_declared` judges the customers with `outbound`.
            declared = {name for each in link.filters if each.direction == INGRESS for name in each.names}
            customers = {name: n for name, n in link.networks.items() if link.mapped.get(n, n) in networks}
            customers = {name: n for name, n in customers.items() if name not in declared}
            if not (link.networks or link.is_first) and all(vip["address"] in vips for vip in link.vips):
                customers = {f"{link.vips[0]['name']} ({each})": each for each in link.subnets}
            refused = {name: n for name, n in customers.items() if not self._passes(link, INGRESS, between([n]))}
            if refused and not any(self.forwards_nothing(link.group)):
                is_admitted = all(self._open(link, INGRESS, between([n])) - NOT_FOR_CLIENTS for n in refused.values())
                # If the customers' own side admits them, the way out is closed.
                closed = (
                    with_sets(each.interfaces[self.node]) for each in (self._partners(link) * is_admitted or [link])
                )
                text = f"the customers in {listed(refused)} can open no connection, apart from SSH and ICMP"
                yield RuleFinding(f"{text}: {listed(closed, '; ')}", self._advice(link, [*refused.values()], [INGRESS]))

    def routed(self, group: str) -> list[Link]:
        """Return the links through which a VIP group forwards."""
        return [link for link in self.view.of_group(group) if link.is_routed and link in self._links]

    def _beyond(self, link: Link) -> ConnectionSet:
        """Return the connections whose far end may be on the side of a link."""
        if link.networks and not link.is_first:
            return covering([*link.subnets, *link.networks.values()])
        # The default route, or routes that the inventory does not have, may lead anywhere else.
        return between([EVERYONE[4]]) - self._elsewhere(link)

    def _passable(self, link: Link, direction: str) -> ConnectionSet:
        """Return the connections of `beyond` that the filters of a link's networks let pass."""
        if not (filters := [each for each in link.filters if each.direction == direction]):
            return self.beyond(link)
        # The POD's own subnet has no filter, but nobody has declared its traffic either.
        far = self.beyond(link) if link.is_first else link.covering(link.networks)
        unfiltered = far - link.covering(name for each in filters for name in each.names)
        passing = (matched_by(each.rules).for_any_address() & link.covering(each.names) for each in filters)
        return ConnectionSet.union([unfiltered, *passing])

    def declared(self, link: Link, direction: str) -> ConnectionSet:
        """Return the protocols and ports that filters name for a link. They are for clients, even if they are SSH."""
        sides = [(link, direction), *((each, OPPOSITE[direction]) for each in self._partners(link))]
        rules = (rule for side, way in sides for each in side.filters if each.direction == way for rule in each.rules)
        return (matched_by(rules).for_any_address() & between([EVERYONE[4]])) - self.view.own

    def known(self, link: Link, direction: str) -> list[str]:
        """Return the networks of the clients or the servers on the side of a link, as far as the inventory has them."""
        if not link.is_first:
            return list(link.networks.values()) or list(link.subnets)
        routes = (route for each in self._links for route in each.routes if direction == EGRESS)
        is_here = (route for route in routes if between([route]) & self.beyond(link))
        return _collapsed([*link.networks.values(), *(r for r in is_here if r != EVERYONE[4] or link.is_nat_gateway)])

    def _named(self, link: Link, direction: str) -> ConnectionSet:
        """Return what a link admits by rules that name a declared network. That is for clients, even if it is SSH."""
        networks = link.covering(link.networks)
        routes = self.known(link, EGRESS) if link.is_first else ()
        rules = (r for s in link.interfaces[self.node].forwarding_sets for r in s.rules if r.direction == direction)
        own = (r for r in rules if not names_group(r) and r.peer != EVERYONE[4])
        naming = matched_by(r for r in own if r.peer in routes or not between([r.peer]) - networks)
        return (naming & self._admitted(link, direction)) - ConnectionSet.of(ICMP)

    def _find_partners(self, link: Link) -> list[Link]:
        """Return the links to which the packets from a link may be forwarded."""
        others = [each for each in self._links if each is not link and not (link.is_isolated and each.is_isolated)]
        elsewhere = self._elsewhere(link)
        # The default route takes a network that is on no other side back out of the first interface.
        has_route_back = any(route == EVERYONE[4] or not between([route]) & elsewhere for route in link.routes)
        has_several_networks = len(link.networks) + link.is_first > 1
        returns = (not others or has_several_networks or (link.is_first and has_route_back)) and not link.is_isolated
        return [*others, link] if returns else others

    def _elsewhere(self, link: Link) -> ConnectionSet:
        """Return the connections with the networks that the inventory places on the sides of the other links."""
        own = link.interfaces[self.node]
        others = (each for each in self._links if each.interfaces[self.node] != own)
        return covering(network for each in others for network in (*each.subnets, *each.known_networks))

    def _admitted(self, link: Link, direction: str) -> ConnectionSet:
        """Return the connections that a link's interface may admit for forwarding."""
        return admitted(link.interfaces[self.node].forwarding_sets, direction).possibly

    def _open(self, link: Link, direction: str, far: ConnectionSet) -> ConnectionSet:
        """Return the protocols and ports for which a link's interface may admit connections with a far end in `far`."""
        passing = self._admitted(link, direction) & far
        return (passing - self.view.own).for_any_address()

    def _onwards(self, link: Link, direction: str) -> ConnectionSet:
        """Return the protocols and ports that may pass an interface on the router's other side."""
        way = OPPOSITE[direction]
        return ConnectionSet.union(self._open(each, way, self.passable(each, way)) for each in self._partners(link))

    def _passes(self, link: Link, direction: str, far: ConnectionSet) -> bool:
        ports = (self._open(link, direction, far) - NOT_FOR_CLIENTS) | (self.named(link, direction) & far)
        return bool(ports & self.onwards(link, direction))

    def _advice(self, link: Link, networks: Sequence[str], directions: Iterable[str]) -> str:
        """Return the advice to let one port pass from and to the networks behind a link. Only the user knows which."""
        lines = []
        is_stateless = self.view.needs_stateless and link.group == self.view.synced_group
        for way in directions if networks else [INGRESS]:
            lines.append(f"for connections {'from' if way == INGRESS else 'to'} {listed(networks) or PEERS[way]}:")
            partner = min(self._partners(link), key=lambda each: not each.is_first, default=link)
            for side, direction, peers in ((link, way, networks), (partner, OPPOSITE[way], None)):
                peers = peers or self.known(side, direction)
                passing = admitted(side.interfaces[self.node].forwarding_sets, direction).surely
                if is_stateless or (ConnectionSet.of(TCP) & between(peers or [EVERYONE[4]])) - passing:
                    rules = (Rule(direction, "6", p, ANY_PORT, None, is_stateless) for p in peers or [PEERS[direction]])
                    lines.append("  " + advice(self.view, side, self.node, rules))
        return "\n".join([*lines, _FILL_IN])


def _collapsed(networks: Iterable[str]) -> list[str]:
    return collapsed(map(addresses, networks))
