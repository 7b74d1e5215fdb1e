# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Judge whether forwarded traffic gets through the security rules of a router's interfaces."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Sequence
from functools import cache
from ipaddress import IPv4Network, collapse_addresses

from ...module_utils._cloud.rule_sets import Rule
from .admission import EGRESS, INGRESS, OPPOSITE, admitted, names_group
from .links import NOT_FOR_CLIENTS, Link, RuleFinding, SecurityView, matched_by
from .traffic import EVERYONE, ICMP, TCP, ConnectionSet, between
from .wording import ANY_PORT, PEERS, advice, listed, with_sets

_NOT_MEANT = "if the nodes are not meant to route, set cloudvip_forwarding: none"
_FILL_IN = "fill in the words in capitals, and repeat the rules for each port of TCP or UDP that is to pass"


class Router:
    """The links of one node, between which it forwards."""

    def __init__(self, view: SecurityView, node: str) -> None:
        self.view, self.node = view, node
        self._links = [link for link in view.links if node in link.interfaces and (link.subnets or not link.vips)]
        # These are needed again for each of a link's networks, of which there may be thousands.
        self.onwards, self.named, self._partners = cache(self._onwards), cache(self._named), cache(self._find_partners)

    def forwards_nothing(self, group: str) -> Iterator[RuleFinding]:
        """Yield a finding if the routed VIP group could forward nothing but SSH and ICMP."""
        own = self.routed(group)
        if own and not any(self._passes(link, way, self.beyond(link)) for link in own for way in OPPOSITE):
            links = dict.fromkeys(each for link in own for each in (link, *self._partners(link)))
            interfaces = listed((with_sets(link.interfaces[self.node]) for link in links), "; ")
            text = f"the security rules let group {group} forward nothing but SSH and ICMP: {interfaces}"
            pod = max(own, key=lambda link: (bool(link.networks), not link.is_first, bool(link.vips)))
            if self.view.declares_routing(group):
                yield RuleFinding(text, self._advice(pod, self.known(pod, INGRESS), (INGRESS, EGRESS)))
            else:
                yield RuleFinding(text, _NOT_MEANT, is_certain=False)

    def lacks_address_pairs(self, group: str) -> Iterator[RuleFinding]:
        """Yield a finding for each link whose `networks` no other interface may send packets from."""
        for link in (link for link in self.routed(group) if link.networks):
            ways = [(each.has_snat, each.interfaces[self.node]) for each in self._partners(link) if each is not link]
            if ways and all(not has_snat and each.address_pairs is not None for has_snat, each in ways):
                allowed = between(pair for _snat, each in ways for pair in each.address_pairs or ())
                if missing := listed(each for each in link.networks.values() if not between([each]) & allowed):
                    text = f"{ways[0][1]} drops the packets that it forwards from {missing}"
                    yield RuleFinding(text, f"add {missing} to the allowed address pairs of that port on each node")

    def unserved_customers(self, vips: Collection[str], networks: Collection[str]) -> Iterator[RuleFinding]:
        """Yield a finding for each link with customers that could open no connection through the router.

        :param vips: the addresses of the PODs to judge
        :param networks: the destinations of the `networks` to judge
        """
        for link in (link for link in self._links if link.is_routed and link.vips):
            customers = {name: each for name, each in link.networks.items() if each in networks}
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

    def beyond(self, link: Link) -> ConnectionSet:
        """Return the connections whose far end may be on the side of a link."""
        if link.networks and not link.is_first:
            return between(_collapsed([*link.subnets, *link.networks.values()]))
        # The default route, or routes that the inventory does not have, may lead anywhere else.
        return between([EVERYONE[4]]) - between(self._elsewhere(link))

    def known(self, link: Link, direction: str) -> list[str]:
        """Return the networks of the clients or the servers on the side of a link, as far as the inventory has them."""
        if not link.is_first:
            return list(link.networks.values()) or list(link.subnets)
        routes = (route for each in self._links for route in each.routes if direction == EGRESS)
        is_here = (route for route in routes if between([route]) & self.beyond(link))
        return _collapsed([*link.networks.values(), *(r for r in is_here if r != EVERYONE[4] or link.is_nat_gateway)])

    def _named(self, link: Link, direction: str) -> ConnectionSet:
        """Return what a link admits by rules that name a declared network. That is for clients, even if it is SSH."""
        networks, routes = between(link.networks.values()), self.known(link, EGRESS) if link.is_first else ()
        rules = (r for s in link.interfaces[self.node].sets for r in s.rules if r.direction == direction)
        own = (r for r in rules if not names_group(r) and r.peer != EVERYONE[4])
        naming = matched_by(r for r in own if r.peer in routes or not between([r.peer]) - networks)
        return (naming & admitted(link.interfaces[self.node].sets, direction).possibly) - ConnectionSet.of(ICMP)

    def _find_partners(self, link: Link) -> list[Link]:
        """Return the links to which the packets from a link may be forwarded."""
        others = [each for each in self._links if each is not link and not (link.is_isolated and each.is_isolated)]
        elsewhere = between(self._elsewhere(link))
        # The default route takes a network that is on no other side back out of the first interface.
        has_route_back = any(route == EVERYONE[4] or not between([route]) & elsewhere for route in link.routes)
        has_several_networks = len(link.networks) + link.is_first > 1
        returns = (not others or has_several_networks or (link.is_first and has_route_back)) and not link.is_isolated
        return [*others, link] if returns else others

    def _elsewhere(self, link: Link) -> list[str]:
        """Return the networks that the inventory places on the sides of the other links."""
        own = link.interfaces[self.node]
        others = (each for each in self._links if each.interfaces[self.node] != own)
        return _collapsed(network for each in others for network in (*each.subnets, *each.networks.values()))

    def _open(self, link: Link, direction: str, far: ConnectionSet) -> ConnectionSet:
        """Return the protocols and ports for which a link's interface may admit connections with a far end in `far`."""
        passing = admitted(link.interfaces[self.node].sets, direction).possibly & far
        return (passing - self.view.own).for_any_address()

    def _onwards(self, link: Link, direction: str) -> ConnectionSet:
        """Return the protocols and ports that may pass an interface on the router's other side."""
        way = OPPOSITE[direction]
        return ConnectionSet.union(self._open(each, way, self.beyond(each)) for each in self._partners(link))

    def _passes(self, link: Link, direction: str, far: ConnectionSet) -> bool:
        ports = (self._open(link, direction, far) - NOT_FOR_CLIENTS) | (self.named(link, direction) & far)
        return bool(ports & self.onwards(link, direction))

    def _advice(self, link: Link, networks: Sequence[str], directions: Iterable[str]) -> str:
        """Return the advice to let one port pass from and to the networks behind a link. Only the user knows which."""
        lines, is_stateless = [], self.view.needs_stateless and link.group == self.view.synced_group
        for way in directions if networks else [INGRESS]:
            lines.append(f"for connections {'from' if way == INGRESS else 'to'} {listed(networks) or PEERS[way]}:")
            partner = min(self._partners(link), key=lambda each: not each.is_first, default=link)
            for side, direction, peers in ((link, way, networks), (partner, OPPOSITE[way], None)):
                peers = peers or self.known(side, direction)
                passing = admitted(side.interfaces[self.node].sets, direction).surely
                if is_stateless or (ConnectionSet.of(TCP) & between(peers or [EVERYONE[4]])) - passing:
                    rules = (Rule(direction, "6", p, ANY_PORT, None, is_stateless) for p in peers or [PEERS[direction]])
                    lines.append("  " + advice(self.view, side, self.node, rules))
        return "\n".join([*lines, _FILL_IN])


def _collapsed(networks: Iterable[str]) -> list[str]:
    return [str(each) for each in collapse_addresses(map(IPv4Network, networks))]
