# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""Judge whether forwarded traffic gets through the security rules of a router's interfaces."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Sequence
from functools import cache
from ipaddress import IPv4Network, collapse_addresses, ip_address

from ...module_utils._cloud.rule_sets import Rule
from .admission import EGRESS, INGRESS, OPPOSITE, admitted, names_group, requests_of
from .links import NOT_FOR_CLIENTS, Link, RuleFinding, SecurityView, matched_by
from .traffic import EVERYONE, WITH_PORTS, ConnectionSet, between
from .wording import additions, advice, answers_of, listed, traffic_text, with_sets

_PRIVATE = tuple(map(IPv4Network, ("10.0.0.0/8", "100.64.0.0/10", "172.16.0.0/12", "192.168.0.0/16")))
# The ports at which a rule for everyone's answers opens none of the cluster's own.
_CLIENT_PORTS = (5413, 65535)


class Router:
    """The links of one node, between which it forwards."""

    def __init__(self, view: SecurityView, node: str) -> None:
        self._view, self._node = view, node
        self._links = [link for link in view.links if node in link.interfaces and (link.subnets or not link.vips)]
        # These are needed again for each of a link's networks, of which there may be thousands.
        self._services = cache(lambda link, direction: self._open(link, direction, self._beyond(link)))
        self._partners = cache(self._find_partners)

    def forwards_nothing(self, group: str) -> Iterator[RuleFinding]:
        """Yield a finding if the routed VIP group could forward nothing but SSH and ICMP."""
        own = self._routed(group)
        if own and not any(self._passing(link, way, self._beyond(link)) for link in own for way in OPPOSITE):
            links = list(dict.fromkeys(each for link in own for each in (link, *self._partners(link))))
            closed = [link for link in links if not all(self._services(link, way) for way in OPPOSITE)] or links
            interfaces = listed((with_sets(link.interfaces[self._node]) for link in closed), "; ")
            text = f"the security rules let group {group} forward nothing but SSH and ICMP: {interfaces}"
            yield RuleFinding(text, "\n".join(self._advice(link, self._expected(link)) for link in closed))

    def unserved_customers(self, vips: Collection[str], networks: Collection[str]) -> Iterator[RuleFinding]:
        """Yield a finding for each link with customers that could open no connection through the router.

        :param vips: the addresses of the PODs to judge
        :param networks: the destinations of the `networks` to judge
        """
        for link in (link for link in self._links if link.is_routed and link.vips):
            customers = {name: each for name, each in link.networks.items() if each in networks}
            if not (link.networks or link.is_first) and all(vip["address"] in vips for vip in link.vips):
                customers = {f"{link.vips[0]['name']} ({each})": each for each in link.subnets}
            refused = {name: n for name, n in customers.items() if not self._passing(link, INGRESS, between([n]))}
            if not refused or any(self.forwards_nothing(link.group)):
                continue
            is_admitted = all(self._open(link, INGRESS, between([each])) for each in refused.values())
            # If the customers' own side admits them, the way out is closed.
            closed = (
                [(p, self._expected(p)) for p in self._partners(link)] if is_admitted else [(link, refused.values())]
            )
            interfaces = listed((with_sets(each.interfaces[self._node]) for each, _networks in closed), "; ")
            text = f"the customers in {listed(refused)} can open no connection, apart from SSH and ICMP: {interfaces}"
            yield RuleFinding(text, "\n".join(self._advice(*each) for each in closed))

    def needs_tracking(self, local: ConnectionSet) -> Iterator[RuleFinding]:
        """Yield the forwarded traffic that passes an interface only while that tracks its connection.

        :param local: the ports at which the node itself listens. Rules for them are taken as meant for the node
        """
        for link in self._routed(self._view.synced_group):
            interface, far = link.interfaces[self._node], self._beyond(link)
            sets = interface.sets
            if self._view.needs_stateless:
                sets = tuple(each._replace(rules=tuple(r for r in each.rules if r.is_stateless)) for each in sets)
            rules: list[Rule] = []
            for way in OPPOSITE:
                surviving = admitted(sets, way, tracks=False).possibly
                near = self._destinations(link) if way == EGRESS else far - (local | matched_by(link.opened))
                lost = (admitted(interface.sets, way).surely - surviving) & near & self._passing(link, way, far)
                if way == EGRESS and link.is_first and not link.is_nat_gateway:
                    # The nodes need a rule for all destinations themselves, so it does not show where clients go.
                    lost -= (surviving & far).for_any_address()
                rules += self._narrowed(link, way, (lost & WITH_PORTS) - self._view.own)
            if rules:
                text = (
                    f"{with_sets(interface)}, admits {listed(map(traffic_text, rules))} only by stateful rules, so "
                    "these connections would not survive a failover"
                )
                yield RuleFinding(text, self._untracking_advice(link, rules))

    def _routed(self, group: str) -> list[Link]:
        return [link for link in self._view.of_group(group) if link.is_routed and link in self._links]

    def _find_partners(self, link: Link) -> list[Link]:
        """Return the links to which the packets from a link may be forwarded."""
        others = [each for each in self._links if each is not link and not (link.is_isolated and each.is_isolated)]
        elsewhere = between(self._elsewhere(link))
        # The default route takes a network that is on no other side back out of the first interface.
        has_route_back = any(route == EVERYONE[4] or not between([route]) & elsewhere for route in link.routes)
        has_several_networks = len(link.networks) + link.is_first > 1
        returns = (not others or has_several_networks or (link.is_first and has_route_back)) and not link.is_isolated
        return [*others, link] if returns else others

    def _beyond(self, link: Link) -> ConnectionSet:
        """Return the connections whose far end may be on the side of a link."""
        if link.networks and not link.is_first:
            return between(_collapsed([*link.subnets, *link.networks.values()]))
        # The default route, or routes that the inventory does not have, may lead anywhere else.
        return between([EVERYONE[4]]) - between(self._elsewhere(link))

    def _elsewhere(self, link: Link) -> list[str]:
        """Return the networks that the inventory places on the sides of the other links."""
        own = link.interfaces[self._node]
        others = (each for each in self._links if each.interfaces[self._node] != own)
        return _collapsed(network for each in others for network in (*each.subnets, *each.networks.values()))

    def _destinations(self, link: Link) -> ConnectionSet:
        """Return the connections that the inventory sends out through a link."""
        return self._beyond(link) if link.is_first else between(self._expected(link))

    def _open(self, link: Link, direction: str, far: ConnectionSet) -> ConnectionSet:
        """Return the protocols and ports for which a link's interface may admit clients with a far end in `far`."""
        passing = admitted(link.interfaces[self._node].sets, direction).possibly & far
        return (passing - self._view.own).for_any_address() - NOT_FOR_CLIENTS

    def _passing(self, link: Link, direction: str, far: ConnectionSet) -> ConnectionSet:
        """Return those of `_open` that also pass the interface on the router's other side."""
        onwards = ConnectionSet.union(self._services(each, OPPOSITE[direction]) for each in self._partners(link))
        return self._open(link, direction, far) & onwards

    def _expected(self, link: Link) -> list[str]:
        """Return the networks whose packets probably arrive on a link. A guess is never a public network."""
        if not link.is_first:
            return list(link.networks.values()) or list(link.subnets)
        elsewhere = between(self._elsewhere(link))
        routed = (route for each in self._links if each is not link for route in each.routes)
        known = [*link.networks.values(), *(route for route in routed if between([route]) - elsewhere)]
        address = ip_address(link.interfaces[self._node].address)
        private = [each for each in known if any(map(IPv4Network(each).subnet_of, _PRIVATE))]
        return _collapsed(private) or [str(each) for each in _PRIVATE if address in each] or list(link.subnets)

    def _advice(self, link: Link, networks: Iterable[str]) -> str:
        """Return the advice to admit all traffic with these networks, so that its connections survive a failover.

        The inventory does not say which networks are beyond the first interface, so the advice for it may be too wide.
        """
        interface, is_stateless = link.interfaces[self._node], self._view.needs_stateless
        rules = [Rule(INGRESS, "all", network, is_stateless=is_stateless) for network in networks]
        if not is_stateless:
            leaving = admitted(interface.sets, EGRESS).possibly
            rules += [answers_of(rule) for rule in rules if requests_of(rule) - leaving]
        hint = f"\nnarrow that to the networks beyond {interface.name}, such as a vendor's" if link.is_first else ""
        return advice(interface, rules) + hint

    def _narrowed(self, link: Link, direction: str, traffic: ConnectionSet) -> Iterator[Rule]:
        """Yield the rules that admit some of the traffic. A POD's rules for any destination get its networks."""
        for rule in (r for each in link.interfaces[self._node].sets for r in each.rules if r.direction == direction):
            is_wide = rule.peer == EVERYONE[4] and direction == EGRESS and not link.is_nat_gateway
            peers = self._expected(link) if is_wide else [] if names_group(rule) else [rule.peer]
            yield from (each for peer in peers if requests_of(each := rule._replace(peer=peer)) & traffic)

    def _untracking_advice(self, link: Link, rules: Sequence[Rule]) -> str:
        interface = link.interfaces[self._node]
        if self._view.needs_stateless:
            needed = [each._replace(is_stateless=True) for rule in rules for each in (rule, answers_of(rule))]
        else:
            needed = [answers_of(rule) for rule in rules]
        return additions(interface, (e for rule in needed for e in _for_clients(rule, self._view.needs_stateless)))


def _for_clients(rule: Rule, has_source_ports: bool) -> list[Rule]:
    """Limit a rule for answers to the clients' ports, if it would otherwise open every port."""
    is_open_to_all = rule.direction == INGRESS and rule.peer == EVERYONE[4] and not (rule.ports or rule.source_ports)
    if is_open_to_all or (rule.source_ports and not has_source_ports):
        protocols = ("6", "17") if rule.protocol == "all" else (rule.protocol,)
        return [rule._replace(protocol=each, ports=_CLIENT_PORTS, source_ports=None) for each in protocols]
    return [rule]


def _collapsed(networks: Iterable[str]) -> list[str]:
    return [str(each) for each in collapse_addresses(map(IPv4Network, networks))]
