# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""A cluster's interfaces with their security rules, and what the inventory wants to pass them."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from ipaddress import ip_network
from typing import Any, NamedTuple

from ...module_utils._cloud.rule_sets import Rule, RuleSet
from ...module_utils._peers import ALL_TRAFFIC, PCS
from ...module_utils._security_rules import parse_ports, protocol_number
from .._base.types import Model, ModelNetwork, ModelVip
from .._model.networks import mappings, networks_of
from .admission import CLIENT_PORTS, EGRESS, INGRESS, OPPOSITE, requests_of
from .traffic import EVERYONE, ICMP, TCP, UDP, ConnectionSet, between, covering

Data = Mapping[str, Any]

_ICMPV6 = 58
# The filter of a network that decides on the connections whose first packet passes its POD in this direction.
FILTERS = {EGRESS: "inbound", INGRESS: "outbound"}
# Administrators and the nodes themselves use these, so a rule for them says nothing about clients. The manuals of
# Pacemaker clusters also open the ports of its remote nodes, quorum device, booth and lock manager.
NOT_FOR_CLIENTS = ConnectionSet.union(
    [
        *map(ConnectionSet.of, (ICMP, _ICMPV6)),
        *(ConnectionSet.of(TCP, ports=(port, port)) for port in (22, 3121, 5403, 9929, 21064)),
        *(ConnectionSet.of(UDP, ports=(port, port)) for port in (5404, 9929)),
        *(
            ConnectionSet.of(int(protocol_number(t.protocol)), ports=parse_ports(t.ports or ""))
            for t in (*ALL_TRAFFIC, PCS)
        ),
    ]
)
_UNFILTERED = RuleSet(
    "port",
    "",
    rules=tuple(Rule(way, "all", network, is_stateless=True) for way in OPPOSITE for network in EVERYONE.values()),
)


class RuleFinding(NamedTuple):
    """Something that the security rules refuse, or that cannot be judged, and the way to mend or to test it.

    :param is_declared: whether the inventory names the traffic. Nothing else may fail a run
    """

    text: str
    remedy: str
    is_certain: bool = True
    is_declared: bool = True


class NodeInterface(NamedTuple):
    """A node's interface with the security lists and groups that apply to it.

    :param address_pairs: the networks whose packets it may forward; None if there is no such limit
    :param route_table: the table that applies to its packets in place of its subnet's; empty if there is none
    """

    node: str
    name: str
    address: str
    sets: tuple[RuleSet, ...]
    address_pairs: tuple[str, ...] | None = None
    route_table: str = ""

    def __str__(self) -> str:
        return f"{self.node}'s interface {self.name} ({self.address})"

    @property
    def readable(self) -> tuple[RuleSet, ...]:
        """The lists and groups whose rules are known."""
        return tuple(each for each in self.sets if not each.problem)

    @property
    def forwarding_sets(self) -> tuple[RuleSet, ...]:
        """The lists and groups without that of the VIPs' `ports`, whose traffic a router does not forward."""
        return tuple(each for each in self.sets if not each.is_for_ports)


class Filter(NamedTuple):
    """The rules that some networks of a link share for one direction.

    :param names: keys of the link's `networks`
    :param rules: in the direction of the link, with the far end on the router's other side as their peer
    """

    direction: str
    names: Sequence[str]
    rules: Sequence[Rule]


@dataclass(frozen=True, eq=False)
class Link:
    """The interfaces, one on each node, that carry the same VIPs of a group.

    A router's first interfaces are a link even without a VIP, because they have the default route.

    :param subnets: the VIPs' IPv4 subnets
    :param networks: the destination of each of the VIPs' `networks`, by a name for messages
    :param mapped: the addresses by which the other links know a network, by its destination
    :param filtered: the networks with equal rules, as `direction`, `names` and `rules`
    :param routes: the destinations of the cloud's routes that lead to the VIPs
    """

    group: str
    vips: Sequence[Data]
    interfaces: Mapping[str, NodeInterface]
    subnets: Sequence[str]
    networks: Mapping[str, str]
    mapped: Mapping[str, str]
    filtered: Sequence[Data]
    routes: Sequence[str]
    is_first: bool
    is_routed: bool
    is_isolated: bool
    has_snat: bool

    @property
    def everyone(self) -> ConnectionSet:
        """All connections with the IP versions of the VIPs."""
        return between({EVERYONE[ip_network(vip["address"]).version] for vip in self.vips})

    @property
    def known_networks(self) -> list[str]:
        """The `networks` as the other links know them."""
        return [self.mapped.get(each, each) for each in self.networks.values()]

    @cached_property
    def filters(self) -> list[Filter]:
        """The keys `inbound` and `outbound` of the `networks`."""
        return [
            Filter(
                each["direction"],
                each["names"],
                [
                    Rule(each["direction"], protocol_number(p), peer, parse_ports(ports))
                    for p, ports, peer in each["rules"]
                ],
            )
            for each in self.filtered
        ]

    def covering(self, names: Iterable[str]) -> ConnectionSet:
        """Return all connections with the networks that have these keys in `networks`."""
        return covering(self.networks[name] for name in names)

    @property
    def is_nat_gateway(self) -> bool:
        """Whether the link translates its clients' connections to any destination."""
        return self.is_first and self.has_snat and EVERYONE[4] in self.routes

    @property
    def opened(self) -> list[Rule]:
        """The rules that the VIPs' `ports` need."""
        return [rule for vip in self.vips for rule in rules_for_ports(vip)]


@dataclass(frozen=True)
class SecurityView:
    """A cluster's links. It has none if the cloud has no security rules, or if they were not examined.

    :param synced_group: the VIP group whose connections survive a failover, if any
    :param needs_stateless: see `security_view` of the modules
    :param own: the connections with the nodes themselves
    :param route_tables: see `security_view` of the modules
    :param findings: the faults that only the inventory and the nodes' configuration show
    """

    links: Sequence[Link] = ()
    synced_group: str = ""
    needs_stateless: bool = False
    own: ConnectionSet = field(default_factory=ConnectionSet)
    route_tables: Mapping[str, str] = field(default_factory=dict)
    findings: Sequence[RuleFinding] = ()

    @classmethod
    def of(cls, data: Data) -> SecurityView:
        """Parse the result of `describe`, or an empty mapping."""
        if not data:
            return cls()
        sets = {key: RuleSet.of(each) for key, each in data["sets"].items()}
        tables = data["route_tables"]

        def interfaces(link: Data) -> Iterator[NodeInterface]:
            for node, (key, name, address) in link["interfaces"].items():
                if key in data["interfaces"]:
                    ids = data["interfaces"][key]
                    pairs = data["address_pairs"].get(key)
                    own = (_UNFILTERED,) if ids is None else tuple(map(sets.__getitem__, ids))
                    yield NodeInterface(
                        node, name, address, own, None if pairs is None else tuple(pairs), tables.get(key, "")
                    )

        links = [Link(**{**link, "interfaces": {i.node: i for i in interfaces(link)}}) for link in data["links"]]
        own = between(each.address for link in links for each in link.interfaces.values())
        findings = [RuleFinding(*each) for each in data.get("findings", ())]
        return cls(links, data["synced_group"], data["needs_stateless"], own, tables, findings)

    def declares_routing(self, group: str) -> bool:
        """Return whether the inventory says what a VIP group forwards. VIPs in several subnets only suggest that."""
        return any(link.networks or link.routes or link.has_snat for link in self.of_group(group))

    def client_ports(self, link: Link, direction: str) -> tuple[int, int]:
        """Return the source ports of the requests on a link. With connection sync, SNAT chooses them at random."""
        is_random = link.has_snat and direction == EGRESS and link.group == self.synced_group
        return (1024, 65535) if is_random else CLIENT_PORTS

    def of_group(self, group: str) -> list[Link]:
        """Return the links that the clients of a VIP group use."""
        own = [link for link in self.links if link.group == group]
        return own + [link for link in self.links if not link.vips and any(each.is_routed for each in own)]


def describe(model: Model, facts: Mapping[str, Data], security: Data) -> dict[str, Any]:
    """Return a `SecurityView` as plain data, which Ansible can pass from task to task.

    :param facts: the fact `cloudvip_vnic` of each node
    :param security: the key `security` of the result of a cloud's module
    """
    first = {
        node: [fact["vnics"][0][key] for key in ("vnic_id", "interface", "private_ip")] for node, fact in facts.items()
    }
    carried: dict[tuple[str, frozenset[str]], list[ModelVip]] = {}
    for vip in (vip for group in model["groups"] for vip in group["vips"]):
        carried.setdefault((vip["group"], frozenset(b["vnic_id"] for b in vip["bindings"].values())), []).append(vip)
    links = [_link(model, vips, first) for vips in carried.values()]
    if model["router"] and model.get("has_routes") and not any(link["is_first"] for link in links):
        links.append(_link(model, [], first))
    return {**security, "links": links, "synced_group": model.get("routing", {}).get("synced_group", "")}


def _link(model: Model, vips: Sequence[ModelVip], first: Mapping[str, list[str]]) -> dict[str, Any]:
    """Return the fields of a `Link`, with the ID, the name and the address of each interface."""
    bindings = vips[0]["bindings"] if vips else {}
    interfaces = {node: [b["vnic_id"], b["interface"], b["primary"]] for node, b in bindings.items()} or dict(first)
    own = {vip["address"] for vip in vips}
    ipv4 = [vip for vip in vips if ":" not in vip["address"]]
    settings = [each for each in model.get("routing", {}).get("subnets", ()) if each["vip"] in own]
    networks = {f"{n['name']} ({n['destination']})": n for _vip, n in networks_of(settings)}
    return {
        "group": vips[0]["group"] if vips else "",
        "vips": [{"name": vip["name"], "address": vip["address"], "ports": vip.get("ports", [])} for vip in vips],
        "interfaces": interfaces,
        "subnets": _unique(str(ip_network((vip["address"], vip["prefix"]), strict=False)) for vip in ipv4),
        "networks": {name: network["destination"] for name, network in networks.items()},
        "mapped": mappings(model, own),
        "filtered": _filtered(networks),
        "routes": _unique(route["destination"] for vip in vips for route in vip["routes"]),
        "is_first": any(interfaces[node][0] == first[node][0] for node in first if node in interfaces),
        "is_routed": not vips or bool(model["router"] and ipv4 and vips[0]["group"] in model.get("routed_groups", ())),
        "is_isolated": any(each["isolated"] for each in settings),
        "has_snat": any(each["snat"] for each in settings),
    }


def _filtered(networks: Mapping[str, ModelNetwork]) -> list[Data]:
    """Return the field `filtered` of a `Link`. Of thousands of customers, most have the same rules."""
    found: dict[tuple[str, tuple[tuple[str, str, str], ...]], list[str]] = {}
    for name, network in networks.items():
        for direction, rules in ((EGRESS, network.get("inbound")), (INGRESS, network.get("outbound"))):
            if rules is not None:
                key = direction, tuple((rule["protocol"], rule["ports"], rule["peer"]) for rule in rules)
                found.setdefault(key, []).append(name)
    return [
        {"direction": way, "names": names, "rules": list(map(list, rules))} for (way, rules), names in found.items()
    ]


def rules_for_ports(vip: Data) -> list[Rule]:
    """Return the rules that admit the clients of a VIP's `ports`."""
    ports = vip.get("ports", ())
    return [Rule("ingress", protocol_number(p["protocol"]), p["source"], parse_ports(p["ports"])) for p in ports]


def matched_by(rules: Iterable[Rule]) -> ConnectionSet:
    """Return the connections whose first packet any of the rules may match."""
    return ConnectionSet.union(map(requests_of, rules))


def _unique(items: Iterable[str]) -> list[str]:
    return list(dict.fromkeys(items))
