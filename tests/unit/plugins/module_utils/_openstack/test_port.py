# SPDX-License-Identifier: GPL-3.0-or-later
"""Finding the Neutron ports of the nodes."""

from __future__ import annotations

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._openstack.port import NodePort, NodePorts
from ansible_collections.cloudvip.ha.plugins.module_utils._openstack.resources import NeutronPort


def port(key: str, address: str, network: str = "lan", instance: str = "one") -> NeutronPort:
    return NeutronPort(key, "", network, "demo", f"fa:16:3e:00:00:{key}", {address: "subnet"}, instance)


A, B = "192.0.2.11", "192.0.2.12"
# Two networks with the same range, in which the nodes have the same addresses.
TWINS = [port("01", A), port("02", B, instance="two"), port("03", A, "twin"), port("04", B, "twin", "two")]


@pytest.mark.parametrize(
    ("ports", "nodes", "found"),
    [
        ([port("01", A), port("02", A, "twin", "two")], [NodePort(A, "one")], ["01"]),
        ([port("01", A), port("02", B, "other")], [NodePort(B, "one")], ["02"]),
        ([port("01", A), port("02", A, "twin")], [NodePort(A, mac_address="fa:16:3e:00:00:02")], ["02"]),
        (TWINS, [NodePort(A, "one", "fa:16:3e:00:00:03"), NodePort(B, "two")], ["03", "04"]),
        ([port("01", A), port("02", A, "twin"), port("03", B)], [NodePort(A), NodePort(B)], ["01", "03"]),
    ],
    ids=["instance", "interface", "MAC address", "network of the other node", "network of both"],
)
def test_a_nodes_port_is_identified_by_instance_address_mac_or_common_network(
    ports: list[NeutronPort], nodes: list[NodePort], found: list[str]
) -> None:
    node_ports = NodePorts(ports, "demo")

    assert [p.id for p in node_ports.find(nodes)] == found
    assert node_ports.problems == []


def test_each_ambiguous_or_missing_port_is_reported_once() -> None:
    node_ports = NodePorts(TWINS, "demo")
    nodes = [NodePort(A, "one"), NodePort("192.0.2.99", "two"), NodePort(B, "three")]

    for _ in range(2):
        assert node_ports.find(nodes) == []

    unclear, another, missing = node_ports.problems
    assert "there are port 01 (192.0.2.11, network lan); port 03 (192.0.2.11, network twin)" in unclear
    assert "the instance has port 02 (192.0.2.12, network lan); port 04 (192.0.2.12, network twin)" in another
    assert "the project demo has none" in missing
