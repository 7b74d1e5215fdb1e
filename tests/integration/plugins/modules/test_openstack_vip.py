# SPDX-License-Identifier: GPL-3.0-or-later
"""The module `openstack_vip` with a real Neutron."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import Any

import pytest
from ansible.module_utils.basic import AnsibleModule
from ansible_collections.cloudvip.ha.plugins.module_utils._openstack import session
from ansible_collections.cloudvip.ha.plugins.module_utils._openstack.neutron import Neutron
from ansible_collections.cloudvip.ha.plugins.module_utils._openstack.resources import NeutronPort, NeutronSubnet
from ansible_collections.cloudvip.ha.plugins.modules import openstack_vip_info
from ansible_collections.cloudvip.ha.plugins.modules.openstack_vip import main

from tests.unit.plugins.modules.conftest import Run
from tests.unit.plugins.tenant import Tenant, connecting

VIP = "172.16.0.100"


@pytest.fixture
def nodes(tenant: Tenant) -> list[dict[str, Any]]:
    return [tenant.node("172.16.0.11")]


class Cluster:
    """Runs the module for the VIPs of a cluster."""

    def __init__(self, tenant: Tenant, run: Run, nodes: list[dict[str, Any]]) -> None:
        self.tenant, self.run, self.nodes = tenant, run, nodes

    def __call__(
        self,
        *vips: dict[str, Any],
        cloud: str = "controller",
        check: bool = False,
        connect: Callable[[AnsibleModule], Neutron] = session.connect,
    ) -> dict[str, Any]:
        entries = [{"name": "shop", "address": VIP, "ports": self.nodes, **vip} for vip in vips or ({},)]
        options = {"cluster": self.tenant.cluster, "vips": entries, **self.tenant.access(cloud)}
        return self.run(main, connect, check=check, **options)


@pytest.fixture
def vips(tenant: Tenant, run: Run, nodes: list[dict[str, Any]]) -> Cluster:
    return Cluster(tenant, run, nodes)


def test_an_address_is_reserved_once_by_an_unbound_port_and_released_with_state_absent(
    vips: Cluster, tenant: Tenant
) -> None:
    predicted = vips({"tags": ["team=x"]}, check=True)
    assert tenant.at(VIP) is None

    answer = vips({"tags": ["team=x"]})

    port = tenant.at(VIP)
    assert port is not None
    assert (port.device_id, port.device_owner, port.is_admin_state_up, port.security_group_ids) == ("", "", False, [])
    assert answer["changed"] is True
    assert answer["vips"] == {
        VIP: {
            "id": port.id,
            "name": "shop",
            "display_name": f"{tenant.cluster}-shop",
            "network_id": tenant.lan.id,
            "subnet_id": port.fixed_ips[0]["subnet_id"],
            "cidr": "172.16.0.0/24",
            "project_id": tenant.project_id,
            "tags": [f"cloudvip-cluster={tenant.cluster}", "cloudvip-vip=shop", "team=x"],
        }
    }
    assert answer["diff"]["before"] == {}
    assert answer["diff"]["after"].keys() == {VIP}
    assert (predicted["changed"], predicted["diff"]) == (True, answer["diff"])
    assert predicted["vips"][VIP] == {**answer["vips"][VIP], "id": None}

    again = vips({"tags": ["team=x"]})
    assert (again["changed"], again["vips"], tenant.at(VIP)) == (False, answer["vips"], port)
    info = vips.run(openstack_vip_info.main, cluster=tenant.cluster, **tenant.access())
    assert info["vips"] == {VIP: {**answer["vips"][VIP], "floating_ip": None}}

    assert (vips({"state": "absent"}, check=True)["changed"], tenant.at(VIP)) == (True, port)
    assert (vips({"state": "absent", "ports": []})["changed"], tenant.at(VIP)) == (True, None)


def test_a_port_that_a_concurrent_run_has_just_created_for_the_address_is_adopted(
    vips: Cluster, tenant: Tenant
) -> None:
    class Overtaken(Neutron):
        def create_port(self, subnet: NeutronSubnet, address: str, **attributes: Any) -> NeutronPort:
            if address == VIP:
                tenant.reserve(VIP, description=attributes["description"])
            return super().create_port(subnet, address, **attributes)

    answer = vips(connect=connecting(Overtaken))

    port = tenant.at(VIP)
    assert port is not None
    assert answer["vips"][VIP]["id"] == port.id
    assert port.tags == [f"cloudvip-cluster={tenant.cluster}", "cloudvip-vip=shop"]


def test_an_address_that_another_projects_invisible_neutron_port_has_is_refused(vips: Cluster, tenant: Tenant) -> None:
    class Blind(Neutron):
        def ports_at(self, *_: Iterable[str]) -> list[NeutronPort]:
            return []

    tenant.reserve(VIP)

    answer = vips(connect=connecting(Blind))

    assert answer["msg"].startswith(f"vips[0].address = '{VIP}': Create a port")
    assert "Another project's port, which is not visible here, has the address." in answer["msg"]


def test_a_vip_is_reserved_although_other_ports_have_the_same_name(vips: Cluster, tenant: Tenant) -> None:
    for address in ("172.16.0.200", "172.16.0.201"):
        tenant.reserve(address, name=f"{tenant.cluster}-shop")

    assert vips()["vips"][VIP]["display_name"] == f"{tenant.cluster}-shop"
    assert vips({"display_name": "front"})["vips"][VIP]["display_name"] == "front"
    assert vips()["changed"] is False


def test_a_quota_that_is_used_up_is_reported_before_anything_changes(vips: Cluster, tenant: Tenant) -> None:
    admin = tenant.plane.connect("admin").network
    admin.update_quota(tenant.project_id, ports=len(list(admin.ports(project_id=tenant.project_id))))
    try:
        answer = vips(check=True)
    finally:
        admin.update_quota(tenant.project_id, ports=500)

    assert "Quota exceeded for resources: ['port']" in answer["msg"]
    assert "openstack quota set" in answer["msg"]


def test_an_ipv6_vip_gets_a_port_except_in_a_slaac_subnet(vips: Cluster, tenant: Tenant) -> None:
    automatic = {"ipv6_address_mode": "slaac", "ipv6_ra_mode": "slaac", "is_dhcp_enabled": True}
    network = tenant.network({"cidr": "172.16.0.0/24"}, {"cidr": "fd00:1::/64", **automatic}, {"cidr": "fd00:2::/64"})
    vips.nodes = [tenant.node("172.16.0.11", network)]
    wanted = [{}, {"name": "six", "address": "FD00:1::0100"}, {"name": "chosen", "address": "FD00:2::0100"}]

    predicted = vips(*wanted, check=True)
    answer = vips(*wanted)

    assert predicted["diff"] == answer["diff"]
    assert {address: bool(port["id"]) for address, port in answer["vips"].items()} == {
        VIP: True,
        "fd00:1::100": False,
        "fd00:2::100": True,
    }
    assert vips(*wanted)["changed"] is False
    assert vips(wanted[1])["unlisted"].keys() == {VIP, "fd00:2::100"}


def test_every_address_that_cannot_be_a_vip_is_named_and_nothing_is_changed(vips: Cluster, tenant: Tenant) -> None:
    instance = tenant.node("172.16.0.50")["instance_id"]
    tenant.reserve("172.16.0.51", "admin")
    tenant.plane.connect("member").network.set_tags(tenant.reserve("172.16.0.52"), ["cloudvip-cluster=db"])

    answer = vips(
        {},
        {"address": "172.16.0.1", "label": "cloudvip_vips (gate).address"},
        {"address": "172.16.0.0"},
        {"address": "172.16.0.255"},
        {"address": "172.16.1.100"},
        {"address": "172.16.0.50"},
        {"address": "172.16.0.51"},
        {"address": "172.16.0.52"},
    )

    expected = [
        ("cloudvip_vips (gate).address = '172.16.0.1'", "it is the gateway of the subnet 172.16.0.0/24"),
        ("vips[2].address = '172.16.0.0'", "it is the network address"),
        ("vips[3].address = '172.16.0.255'", "it is the broadcast address"),
        ("vips[4].address = '172.16.1.100'", "which has 172.16.0.0/24"),
        ("vips[5].address = '172.16.0.50'", f"compute:nova {instance} has it"),
        ("vips[6].address = '172.16.0.51'", "has reserved it"),
        ("vips[7].address = '172.16.0.52'", "write cloudvip_cluster: db into the group_vars"),
    ]
    assert len(answer["problems"]) == len(expected)
    for problem, (subject, reason) in zip(answer["problems"], expected, strict=True):
        assert problem.startswith(f"{subject}: expected")
        assert reason in problem
    assert tenant.at(VIP) is None


def test_state_absent_keeps_a_port_that_is_not_the_clusters(vips: Cluster, tenant: Tenant) -> None:
    tenant.reserve(VIP)

    assert vips({"state": "absent"})["changed"] is False
    assert tenant.at(VIP) is not None


def test_check_mode_reports_that_a_read_only_credential_may_not_create_ports(vips: Cluster) -> None:
    (problem,) = vips(cloud="reader", check=True)["problems"]

    assert "disallowed by policy" in problem


def test_a_credential_that_may_not_create_ports_is_enough_for_a_run_without_changes(vips: Cluster) -> None:
    refused = vips(cloud="limited", check=True)
    vips()

    assert "access rules of the application credential" in refused["msg"]
    assert vips(cloud="limited")["changed"] is False
