# SPDX-License-Identifier: GPL-3.0-or-later
"""Compute the routes, nexthops, ip rules and nftables sets for the emulated network, and the changes to get there.

A secondary private IP is one kernel nexthop object. Its /32 route, every VCN route rule that points at it and the
anti-spoofing check (a reverse lookup of the /32) refer to that object, so replacing it moves all of them atomically.
"""

from __future__ import annotations

import hashlib
import itertools
from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass, field, replace
from ipaddress import IPv4Address, IPv4Network, IPv6Address
from typing import Literal, TypeAlias

from lab.fabric.security import OPEN, Chains, chains
from lab.fabric.view import Port, View

MAIN = 254
FIRST_SUBNET_TABLE = 1001

SetName: TypeAlias = Literal["owned", "forwards", "silent", "cut"]
Member: TypeAlias = tuple[str | IPv4Address, ...]
Members: TypeAlias = dict[SetName, set[Member]]
"""The members of each nftables set in rules.nft."""


def port_name(instance: str, interface: str) -> str:
    """Return the name of the network-side end of an instance's veth pair, shortened to Linux's 15 characters."""
    name = f"cv-{instance}-{interface}"
    return name if len(name) <= 15 else f"{name[:7]}-{hashlib.sha256(name.encode()).hexdigest()[:7]}"


@dataclass(frozen=True)
class Nexthop:
    gateway: IPv4Address
    device: str


@dataclass(frozen=True)
class Target:
    """A route's target: a device, a nexthop object, a throw to the main routing table, or otherwise a blackhole."""

    device: str | None = None
    nexthop: int | None = None
    throws: bool = False


@dataclass(frozen=True)
class RuleSpec:
    """An ip rule: packets that enter by `port` use the routing table `table`, unless they stay in its subnet."""

    port: str
    subnet: IPv4Network
    table: int


def _no_members() -> Members:
    return {"owned": set(), "forwards": set(), "silent": set(), "cut": set()}


@dataclass(frozen=True)
class Desired:
    """The routes, nexthops, ip rules and nftables entries of the emulated network, as planned or as installed."""

    nexthops: dict[int, Nexthop] = field(default_factory=dict)
    routes: dict[tuple[int, IPv4Network], Target] = field(default_factory=dict)
    rules: set[RuleSpec] = field(default_factory=set)
    members: Members = field(default_factory=_no_members)
    chains: dict[str, Chains] = field(default_factory=dict)
    """The security rules of each port."""

    def without_device(self, device: str) -> Desired:
        """Return the objects that remain after `device` is lost: the kernel deletes its nexthops and routes."""
        gone = {i for i, hop in self.nexthops.items() if hop.device == device}
        return replace(
            self,
            nexthops={i: hop for i, hop in self.nexthops.items() if i not in gone},
            routes={k: t for k, t in self.routes.items() if t.device != device and t.nexthop not in gone},
        )


@dataclass(frozen=True)
class Steps:
    """The changes from the kernel's installed routes and rules to the planned ones, in the order of application."""

    add_members: Members
    set_chains: Mapping[str, Chains]
    set_nexthops: Mapping[int, Nexthop]
    set_routes: Mapping[tuple[int, IPv4Network], Target]
    del_routes: set[tuple[int, IPv4Network]]
    del_nexthops: set[int]
    del_rules: set[RuleSpec]
    add_rules: set[RuleSpec]
    del_members: Members


def plan(
    view: View,
    up: Collection[str],
    ids: Mapping[str, int],
    silent: Iterable[str] = (),
    cut: Iterable[tuple[str, str]] = (),
) -> Desired:
    """Return the kernel objects that implement `view`.

    `up` names the ports whose link is up; the others get no routes. `ids` maps the OCID of every private IP in the view
    to the number of its nexthop object. All traffic of the instances in `silent` is dropped, and so is the traffic from
    the first to the second instance of each pair in `cut`.
    """
    ports: dict[str, Port] = {p.vnic_id: p for p in view.ports}
    name = {p.vnic_id: port_name(p.instance, p.interface) for p in view.ports}
    live = {p.vnic_id for p in view.ports if name[p.vnic_id] in up}
    subnets = {s.name: s for s in view.subnets}
    tables = {s.name: FIRST_SUBNET_TABLE + n for n, s in enumerate(view.subnets)}

    ends = defaultdict[str, list[str]](list)
    for port in view.ports:
        ends[port.instance].append(name[port.vnic_id])

    nexthops: dict[int, Nexthop] = {}
    routes: dict[tuple[int, IPv4Network], Target] = {}
    owned: set[Member] = {(name[p.vnic_id], p.address) for p in view.ports}
    for port in view.ports:
        if port.vnic_id in live:
            routes[MAIN, IPv4Network(port.address)] = Target(device=name[port.vnic_id])
    for floating in view.floatings:
        if floating.vnic_id is None or isinstance(floating.address, IPv6Address):
            continue
        if floating.address:
            owned.add((name[floating.vnic_id], floating.address))
        if floating.vnic_id in live:
            number = ids[floating.private_ip_id]
            nexthops[number] = Nexthop(ports[floating.vnic_id].address, name[floating.vnic_id])
            if floating.address:
                routes[MAIN, IPv4Network(floating.address)] = Target(nexthop=number)
    for rule in view.rules:
        rule_id = ids.get(rule.private_ip_id or "")
        target = Target(nexthop=rule_id) if rule_id in nexthops else Target(throws=rule.private_ip_id is None)
        routes[tables[rule.subnet], rule.destination] = target
    apart: set[Member] = {
        pair
        for inner, outer in itertools.product(view.ports, repeat=2)
        if (peer := subnets[inner.subnet].behind) and outer.subnet not in (inner.subnet, peer)
        for pair in itertools.permutations((name[inner.vnic_id], name[outer.vnic_id]))
    }
    return Desired(
        nexthops,
        routes,
        {
            RuleSpec(name[p.vnic_id], subnets[p.subnet].cidr, tables[p.subnet])
            for p in view.ports
            if any(r.subnet == p.subnet for r in view.rules)
        },
        {
            "owned": owned,
            "forwards": {(name[p.vnic_id],) for p in view.ports if p.forwards},
            "silent": {(end,) for instance in silent for end in ends[instance]},
            "cut": {pair for a, b in cut for pair in itertools.product(ends[a], ends[b])} | apart,
        },
        {name[p.vnic_id]: chains(p, name, has_ipv6=bool(subnets[p.subnet].ipv6)) for p in view.ports},
    )


def steps(current: Desired, desired: Desired) -> Steps:
    """Return the additions and deletions of kernel routes and rules that turn `current` into `desired`."""
    return Steps(
        add_members={name: members - current.members[name] for name, members in desired.members.items()},
        # Also clear the security rules of removed ports, because a port's name may be reused in another subnet.
        set_chains={
            port: desired.chains.get(port, OPEN)
            for port in sorted(current.chains.keys() | desired.chains.keys())
            if current.chains.get(port, OPEN) != desired.chains.get(port, OPEN)
        },
        set_nexthops={i: hop for i, hop in desired.nexthops.items() if current.nexthops.get(i) != hop},
        set_routes={k: t for k, t in desired.routes.items() if current.routes.get(k) != t},
        del_routes=current.routes.keys() - desired.routes.keys(),
        del_nexthops=current.nexthops.keys() - desired.nexthops.keys(),
        add_rules=desired.rules - current.rules,
        del_rules=current.rules - desired.rules,
        del_members={name: members - desired.members[name] for name, members in current.members.items()},
    )
