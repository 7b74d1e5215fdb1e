# SPDX-License-Identifier: GPL-3.0-or-later
"""The printed advice is safe to paste, for drawn clusters and rules of all three clouds.

The reference is a model of single packets, which shares no code with the verdict.
"""

import copy
import random
import re
from collections import Counter
from functools import cache
from ipaddress import ip_address, ip_network
from itertools import permutations, product
from typing import NamedTuple

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._cloud.rule_sets import GROUP, Rule, RuleSet
from ansible_collections.cloudvip.ha.plugins.plugin_utils._reports.verdict import judge

from tests.unit.agent.supervision.examples import drawn
from tests.unit.plugins.plugin_utils._security.cloud import (
    ALL_OUT,
    CUSTOMER,
    DEFAULT,
    POD,
    PORT,
    SHOP,
    TABLE,
    TRANSIT,
    VENDOR,
    WORLD,
    Cloud,
    listener,
    stateless,
)

# Hosts by the number of the interface on whose side they are. The first is in the group `sg-clients`.
HOSTS = {"172.20.0.5": 0, "10.9.0.5": 0, "198.51.100.7": 0, "172.16.1.5": 1}
SERVER_PORTS, CLIENT_PORTS = (22, 443, 3000, 5432, 5666, PORT, 40000), (33000, 60000)
NAT = {**TRANSIT, "snat": True, "routes": [{"route_table_id": TABLE, "destination": WORLD}]}
SHAPES = {
    "routers": (TRANSIT, POD),
    "routers without routes": ({**TRANSIT, "routes": []}, {**POD, "routes": []}),
    "NAT": (NAT,),
    "proxy": (SHOP, {"name": "inner", "address": "10.0.1.50/24"}),
    "server": (SHOP,),
    "server with ports": ({**SHOP, "ports": [{"port": 443, "from": VENDOR}]},),
}
KINDS = ("only by stateful", "forward nothing", "no client can reach", "has the port", " refuses ")


class Connection(NamedTuple):
    """A connection on `node`, or of another host of a subnet if that is empty. An end that is None is that machine."""

    node: str
    client: str | None
    server: str | None
    protocol: str
    client_port: int
    port: int


@cache
def is_in(address, network):
    return address == "172.20.0.5" if "/" not in network else ip_address(address) in ip_network(network)


def matching(rules, direction, peer, protocol, source_port, port):
    def has(ports, number):
        return ports is None or ports[0] <= number <= ports[1]

    own = (r for r in rules if r.direction == direction and r.protocol in ("all", protocol) and is_in(peer, r.peer))
    return [rule for rule in own if has(rule.ports, port) and has(rule.source_ports, source_port)]


def passing(cloud, sides, is_tracked=True):
    """Return the connections whose request and answer both pass. is_tracked: false after a failover."""
    rules = {(n, side): [r for s in cloud.sets(n, side) for r in s.rules] for n in ("", *cloud.facts) for side in sides}

    @cache
    def passes(node, host, forth, back, protocol, client_port, port):
        own = rules[node, HOSTS[host]]
        requests = matching(own, forth, host, protocol, client_port, port)
        has_state = is_tracked and not any(rule.is_stateless for rule in requests)
        return bool(requests and (has_state or matching(own, back, host, protocol, port, client_port)))

    ends = permutations([None, *(host for host, side in HOSTS.items() if side in sides)], 2)
    every = (
        Connection(node, *pair, *rest)
        for node, pair, *rest in product(("", *cloud.facts), ends, ("6", "17"), CLIENT_PORTS, SERVER_PORTS)
        if None in pair or (node and cloud.model["router"] and (len(sides) == 1 or HOSTS[pair[0]] != HOSTS[pair[1]]))
    )
    return {
        each
        for each in every
        if (not each.client or passes(each.node, each.client, "ingress", "egress", *each[3:]))
        and (not each.server or passes(each.node, each.server, "egress", "ingress", *each[3:]))
    }


def draw_rules(rng, side, is_oci, in_group):
    """Return rules as people write them: for one port or for all, stateful or as a stateless pair."""
    rules = []
    for _ in range(rng.choice((0, 1, 1, 2, 3))):
        peer = rng.choice([(VENDOR, CUSTOMER)[side]] * 3 + [WORLD, "10.9.0.0/24"] + ["sg-clients"] * in_group)
        protocol = rng.choice(("all", "6", "6", "6", "17"))
        port = None if protocol == "all" else rng.choice(SERVER_PORTS[:5])
        if is_oci and rng.random() < 0.3:
            rules += stateless(peer, protocol, port)[: rng.choice((1, 2, 2, 2))]
        else:
            rules.append(Rule(rng.choice(("ingress", "ingress", "egress")), protocol, peer, port and (port, port)))
    return rules


def draw(seed, provider):
    rng, is_oci = random.Random(seed), provider == "oci"
    shape = rng.choice([*SHAPES, "routers", "routers"])
    is_synced = shape not in ("server", "server with ports") and rng.random() < 0.6
    cloud = Cloud(*SHAPES[shape], needs_stateless=is_oci, sync_connections=is_synced)
    sides = range(len(SHAPES[shape]))
    cloud.lists = [list(DEFAULT[: rng.choice((2, 3, 3, 3))]) if is_oci else None for _ in range(3)]
    if is_oci and rng.random() < 0.5:
        cloud.lists = cloud.lists[:1] * 3
    for side in sides:
        if is_oci:
            cloud.lists[side] += draw_rules(rng, side, is_oci, in_group=False)
        everything = [Rule("ingress", "all", WORLD), ALL_OUT] * (rng.random() < 0.1)
        shared = [*draw_rules(rng, side, is_oci, in_group=True), *everything, *[ALL_OUT] * (not is_oci and side < 1)]
        groups = [RuleSet(GROUP, f"shared{side}", "nodes", tuple(shared))] * (not is_oci or rng.random() < 0.4)
        extra = [RuleSet(GROUP, f"extra{side}", "extra", tuple(draw_rules(rng, side, is_oci, in_group=True)))]
        cloud.own["n1", side], cloud.own["n2", side] = groups + extra * (rng.random() < 0.3), list(groups)
    if provider == "openstack":
        cloud.pairs = {f"{name}-{side}": [WORLD] for name in cloud.facts for side in sides}
    cloud.services = {"web": "active"} if shape.startswith("server") and rng.random() < 0.6 else {}
    cloud.holder["listeners"] = [listener(5432), listener(3000, "dashboard")][: rng.choice((1, 2))]
    cloud.holder["closed_at_vips"] = {"10.0.0.50": {"tcp": [], "udp": []}}
    return cloud, shape, sides


def is_declared(cloud, shape, each):
    """Return whether the inventory, or the user in place of a placeholder, has named a connection."""
    ends = [end for end in (each.client, each.server) if end]
    if shape.startswith("server"):
        is_opened = shape == "server with ports" and each.port == 443 and is_in(each.client or "0.0.0.1", VENDOR)
        return each.protocol == "6" and each.client and (is_opened or (cloud.services and each.port == 5432))
    return shape != "proxy" and (shape == "NAT" or each.port == PORT or any(is_in(end, CUSTOMER) for end in ends))


def subject(problem):
    """Return the kind of a problem, and for a difference between the nodes the interface that it is about."""
    kind = next((each for each in KINDS if each in problem.text), "")
    return kind, re.findall(r"n\d's interface eth\d|(?<=, )\w+gress|from|to(?= \d)", problem.text)[:2] * (
        kind == KINDS[-1]
    )


def check(seed, provider, followed):
    cloud, shape, sides = draw(seed, provider)
    for problem in (each for each in judge(cloud.statuses).problems if re.search(r"add (to|n\d)", each.remedy)):
        changed, (kind, _), case = copy.deepcopy(cloud), subject(problem), f"seed {seed}, {shape}: {problem}"
        changed.follow(problem.remedy)
        before, after = passing(cloud, sides), passing(changed, sides)
        new = after - before
        followed[kind] += 1

        assert subject(problem) not in map(subject, judge(changed.statuses).problems), f"it persists: {case}"
        assert not before - after, f"it drops {min(before - after, key=str)}: {case}"
        assert not [each for each in new if not each.node], f"it opens other hosts: {case}"
        if kind == KINDS[0]:
            assert not new, f"it admits {min(new, key=str)}: {case}"
        elif kind == KINDS[-1]:
            # The nodes' own connections to the same networks pass too: a rule names only the far end.
            forwarded = [each for each in new if (each.client and each.server) or not cloud.model["router"]]
            declares = shape not in ("proxy", "server") or cloud.services
            assert not [e for e in forwarded if declares and not is_declared(cloud, shape, e)], f"undeclared: {case}"
        else:
            assert not [each for each in new if not is_declared(cloud, shape, each)], f"undeclared: {case}"
            assert not re.search(r"(TCP|UDP)[^;]* from 10\.0\.0\.0/8|all protocols", problem.remedy), case


@pytest.mark.parametrize("provider", ["oci", "aws", "openstack"])
@drawn(in_ci=150)
def test_the_advice_ends_its_finding_admits_only_declared_traffic_and_drops_nothing(seeds, provider):
    followed = Counter()

    for seed in seeds:
        check(seed, provider, followed)

    assert len(followed) > 1
