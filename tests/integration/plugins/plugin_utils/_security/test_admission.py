# SPDX-License-Identifier: GPL-3.0-or-later
"""With random security rules, `admitted` predicts the connections that real packets make in the lab's VCN."""

from __future__ import annotations

import itertools
import random
from collections import Counter
from socket import IPPROTO_TCP, IPPROTO_UDP

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._cloud.rule_sets import GROUP, LIST, read_set
from ansible_collections.cloudvip.ha.plugins.plugin_utils._security.admission import EGRESS, INGRESS, admitted
from ansible_collections.cloudvip.ha.plugins.plugin_utils._security.traffic import ConnectionSet

from lab.cloud.names import COMPARTMENT_ID
from lab.topology import ocid
from tests.integration.lab.fabric.vcn import SHAPE, Connection, filtering
from tests.unit.plugins.world import World

pytestmark = pytest.mark.root
SEED, DRAWS = 1, 40
SERVER_PORTS, CLIENT_PORTS = (80, 443), (40000, 50000)
# Ranges begin and end at the connections' ports, and next to them.
BOUNDS = (1, 65535, *(port + step for port in (*SERVER_PORTS, *CLIENT_PORTS) for step in (-1, 0, 0, 1)))
NETWORKS = (
    *("0.0.0.0/0", "0.0.0.0/0", "10.0.0.0/8", "10.1.0.0/16", "10.1.0.0/23", "10.1.2.0/24", "10.1.1.10/32"),
    *("10.1.1.11/32", "10.2.0.0/28", "::/0", "2001:db8::/63"),
)
CONNECTIONS = [
    Connection(*ends, protocol, port, client_port, version)
    for far, version in (("a", 4), ("b", 4), ("c", 4), ("a", 6), ("b", 6))
    for ends in ((far, "near"), ("near", far))
    for protocol, port, client_port in itertools.product((IPPROTO_TCP, IPPROTO_UDP), SERVER_PORTS, CLIENT_PORTS)
]
DATAGRAMS = [each for each in CONNECTIONS if each.protocol == IPPROTO_UDP]
ENDS = {INGRESS: "source", EGRESS: "destination"}


def draw_rules(rng, direction, groups=()):
    """Return up to three rules in the API's form. Some name one of the `groups` instead of a network."""
    rules = []
    for _ in range(rng.randint(0, 3)):
        end, protocol = ENDS[direction], rng.choice(["all", "6", "6", "17", "17"])
        names_group = groups and rng.random() < 0.1
        rule = {
            end: rng.choice(groups if names_group else NETWORKS),
            f"{end}Type": "NETWORK_SECURITY_GROUP" if names_group else "CIDR_BLOCK",
            "protocol": protocol,
            "isStateless": rng.choice([True, True, False, None]),
        }
        ranges = {
            key: dict(zip(("min", "max"), sorted(rng.choices(BOUNDS, k=2)), strict=True))
            for key in ("destinationPortRange", "sourcePortRange")
            if rng.random() < 0.4
        }
        if ranges and protocol != "all":
            rule["tcpOptions" if protocol == "6" else "udpOptions"] = ranges
        rules.append(rule)
    return rules


class Interface:
    """The VNIC of the host `near`, with two security lists and a group. Another group has the host `a`."""

    def __init__(self, vcn):
        self._vcn, self._network = vcn, vcn.network
        self._reader = World(vcn.lab, SHAPE).cloud.security
        where = {"compartmentId": COMPARTMENT_ID, "vcnId": vcn.lab.cloud.vcn_id}
        second = self._network.create_security_list({**where, "displayName": "second"}).data.id
        self._lists = [ocid("securitylist", "near"), second]
        self._network.update_subnet(ocid("subnet", "near"), {"securityListIds": self._lists})
        self._group, self._peers = (self._network.create_network_security_group(where).data.id for _ in range(2))
        for host, group in (("near", self._group), ("a", self._peers)):
            self._network.update_vnic(vcn.vnic(host), {"nsgIds": [group]})
        self._rule_ids = []

    def draw(self, rng):
        """Replace all rules with random ones."""
        for key in self._lists:
            self._network.update_security_list(key, {f"{way}SecurityRules": draw_rules(rng, way) for way in ENDS})
        self._network.remove_network_security_group_security_rules(self._group, {"securityRuleIds": self._rule_ids})
        groups = (self._group, self._peers)
        rules = [{**rule, "direction": way.upper()} for way in ENDS for rule in draw_rules(rng, way, groups)]
        added = self._network.add_network_security_group_security_rules(self._group, {"securityRules": rules})
        self._rule_ids = [rule.id for rule in added.data.security_rules]

    def read(self):
        """Return the lists and the group as a run reads them."""
        lists = (read_set(LIST, key, self._reader.list_rules) for key in self._lists)
        group = read_set(GROUP, self._group, lambda key: self._reader.group_rules(key, [self._vcn.vnic("near")]))
        return (*lists, group)


def judge(vcn, sets, connection, tracks):
    """Return two booleans: whether `admitted` says that the connection is surely admitted, and possibly admitted."""
    direction, far = (INGRESS, connection.client) if connection.server == "near" else (EGRESS, connection.server)
    one = ConnectionSet.of(connection.protocol, vcn.address(far, connection.version), (connection.port,) * 2)
    return tuple(bool(bound & one) for bound in admitted(sets, direction, connection.client_port, tracks))


def test_the_prediction_of_admitted_connections_matches_real_packets_for_random_security_rules(keys):
    rng, outcomes = random.Random(SEED), Counter()

    with filtering(keys) as vcn:
        interface = Interface(vcn)
        for _ in range(DRAWS):
            interface.draw(rng)
            sets = interface.read()
            assert [each.problem for each in sets] == ["", "", ""]
            for tracks, connections in ((True, CONNECTIONS), (False, DATAGRAMS)):
                served = vcn.served(connections, tracked=tracks)
                for each in connections:
                    surely, possibly = judge(vcn, sets, each, tracks)
                    assert surely <= (each in served) <= possibly, (each, f"{tracks=}", sets)
                    outcomes[tracks, surely, possibly] += 1

    # A function that is never sure would pass, and so would any function with rules that admit all or nothing.
    for tracks, connections in ((True, CONNECTIONS), (False, DATAGRAMS)):
        refused, sure = (outcomes[tracks, answer, answer] / DRAWS / len(connections) for answer in (False, True))
        assert min(refused, sure) > 0.15, outcomes
        assert refused + sure > 0.9, outcomes
