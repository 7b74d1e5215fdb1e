# SPDX-License-Identifier: GPL-3.0-or-later
"""The cluster's nodes may use its VIPs and talk to each other, and nobody else may."""

from __future__ import annotations

import pytest
from openstack.network.v2._proxy import Proxy
from openstack.network.v2.port import Port

from lab import paths
from lab.control import Status
from lab.openstack import clouds

# The VIPs of inventory/lab-openstack.
VIPS = {"10.30.1.50", "10.30.1.51"}


@pytest.fixture
def project() -> Proxy:
    """Neutron, as a member of the nodes' project sees it."""
    return clouds.connect_as(paths.STATE / "openstack/clouds.yaml", "member").network


def nodes(ports: list[Port], cloud: Status) -> dict[str, Port]:
    """The ports of the nodes, by their names."""
    own = {str(vnic.address): node.name for node in cloud.nodes for vnic in node.vnics}
    return {own[address]: port for port in ports if (address := port.fixed_ips[0]["ip_address"]) in own}


def test_no_server_can_get_the_address_of_a_vip(project: Proxy) -> None:
    reserved = {port.fixed_ips[0]["ip_address"] for port in project.ports() if not port.device_id}
    assert reserved == VIPS


def test_the_nodes_may_use_the_vips_and_other_servers_may_not(project: Proxy, cloud: Status) -> None:
    ports = list(project.ports())
    allowed = {port.id: {pair["ip_address"] for pair in port.allowed_address_pairs} & VIPS for port in ports}
    own = {port.id for port in nodes(ports, cloud).values()}
    assert allowed == {port.id: VIPS if port.id in own else set() for port in ports}


def test_the_security_group_lets_in_the_nodes_and_nobody_else(project: Proxy, cloud: Status) -> None:
    group = project.find_security_group("cloudvip-tenancy", ignore_missing=False)
    ports = list(project.ports())
    own = {port.id for port in nodes(ports, cloud).values()}
    assert {port.id for port in ports if group.id in port.security_group_ids} == own
    rules = list(project.security_group_rules(security_group_id=group.id, direction="ingress"))
    assert rules
    assert {rule.remote_group_id for rule in rules} == {group.id}
