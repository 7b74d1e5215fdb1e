# SPDX-License-Identifier: GPL-3.0-or-later
"""The module `openstack_floating_ip` with a real Neutron."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.cloudvip.ha.plugins.modules import openstack_vip, openstack_vip_info
from ansible_collections.cloudvip.ha.plugins.modules.openstack_floating_ip import main
from openstack.network.v2.network import Network
from openstack.network.v2.port import Port

from tests.unit.plugins.modules.conftest import Run
from tests.unit.plugins.tenant import Tenant

VIP = "172.16.0.100"


def external(tenant: Tenant, cidr: str) -> Network:
    """Make an external network."""
    return tenant.network({"cidr": cidr}, owner="admin", is_router_external=True)


def reserve(tenant: Tenant) -> Port:
    """Reserve the VIP for the cluster."""
    marks = [f"cloudvip-cluster={tenant.cluster}", "cloudvip-vip=shop"]
    port = tenant.reserve(VIP, description=" ".join(marks))
    tenant.plane.connect("member").network.set_tags(port, marks)
    return port


class FloatingIpModule:
    """Runs the module for a VIP."""

    def __init__(self, tenant: Tenant, run: Run) -> None:
        self.tenant, self.run = tenant, run
        self.neutron = tenant.plane.connect("member").network
        self.options = {"cluster": tenant.cluster, **tenant.access()}
        vip = tenant.at(VIP) or reserve(tenant)
        self.port_id, self.subnet_id = vip.id, vip.fixed_ips[0]["subnet_id"]

    def __call__(self, check: bool = False, network: str | None = None, **entry: Any) -> dict[str, Any]:
        given = {"name": "shop", "port_id": self.port_id, "subnet_id": self.subnet_id, **entry}
        return self.run(main, check=check, network=network, floating_ips=[given], **self.options)


def route(tenant: Tenant, subnet_id: str, network: Network | None) -> None:
    """Connect a subnet to a router whose gateway is in this network, or that has no gateway."""
    neutron = tenant.plane.connect("member").network
    router = neutron.create_router(external_gateway_info={"network_id": network.id} if network else None)
    # The SDK's method has other parameters in each version.
    neutron.put(f"/routers/{router.id}/add_router_interface", json={"subnet_id": subnet_id})


@pytest.fixture(scope="module")
def connected(only_tenant: Tenant) -> Network:
    """An external network. Neutron's state with it, with a VIP and with a router between them is saved as `public`."""
    tenant = only_tenant
    tenant.plane.restore("tenant")
    network = external(tenant, "203.0.113.0/24")
    route(tenant, reserve(tenant).fixed_ips[0]["subnet_id"], network)
    tenant.plane.save("public")
    return network


@pytest.fixture
def internet(tenant: Tenant, connected: Network) -> Network:
    """The external network to which the VIP's subnet is connected."""
    tenant.plane.restore("public")
    return connected


@pytest.fixture
def public(internet: Network, tenant: Tenant, run: Run) -> FloatingIpModule:
    del internet
    return FloatingIpModule(tenant, run)


def test_a_vip_gets_a_floating_ip_from_the_network_of_its_router(
    public: FloatingIpModule, internet: Network, tenant: Tenant
) -> None:
    external(tenant, "198.51.100.0/24")

    predicted = public(check=True, port_id=None)
    answer = public()

    found = answer["floating_ips"]["shop"]
    assert predicted["changed"] is answer["changed"] is True
    assert predicted["floating_ips"]["shop"] == {**found, "id": None, "address": None, "port_id": None}
    assert found["address"].startswith("203.0.113.")
    assert (found["port_id"], found["network_id"]) == (public.port_id, internet.id)
    assert found["tags"] == [f"cloudvip-cluster={tenant.cluster}", "cloudvip-vip=shop"]
    assert public()["changed"] is False
    info = public.run(openstack_vip_info.main, **public.options)
    assert info["vips"][VIP]["floating_ip"] == found["address"]

    assert public(state="absent", address=VIP, port_id=None, subnet_id=None)["changed"] is True
    assert list(public.neutron.ips()) == []


def test_an_administrator_makes_the_floating_ip_in_the_project_of_the_nodes(
    public: FloatingIpModule, tenant: Tenant
) -> None:
    entry = {"name": "shop", "port_id": public.port_id, "subnet_id": public.subnet_id}
    options = {**public.options, **tenant.access("admin"), "ports": [tenant.node("172.16.0.11")]}

    made = public.run(main, floating_ips=[entry], **options)["floating_ips"]["shop"]

    assert public.neutron.get_ip(made["id"]).project_id == tenant.project_id
    assert public()["changed"] is False


def test_a_floating_ip_that_the_user_has_assigned_is_used_and_never_removed(
    public: FloatingIpModule, internet: Network
) -> None:
    other = public.neutron.create_ip(floating_network_id=internet.id, port_id=public.port_id)

    assert public()["changed"] is False
    assert other.floating_ip_address in public(state="absent")["msg"]
    assert public(state="absent", address=VIP, port_id=None)["changed"] is False
    assert public.neutron.get_ip(other.id).port_id == public.port_id


def test_the_floating_ip_of_a_vip_is_not_taken_from_another_port(public: FloatingIpModule, tenant: Tenant) -> None:
    found = public()["floating_ips"]["shop"]
    other = tenant.reserve("172.16.0.50")
    public.neutron.update_ip(found["id"], port_id=other.id)

    (problem,) = public()["problems"]

    assert problem.endswith(f"{found['address']} is assigned to the port {other.id}")


def test_a_renamed_vip_keeps_its_floating_ip_beside_a_new_vip_with_its_old_name(
    public: FloatingIpModule, tenant: Tenant
) -> None:
    found = public()["floating_ips"]["shop"]
    old = {"name": "store", "port_id": public.port_id, "subnet_id": public.subnet_id}
    new = {"name": "shop", "port_id": tenant.reserve("172.16.0.101").id, "subnet_id": public.subnet_id}

    answer = public.run(main, floating_ips=[old, new], **public.options)

    assert answer["floating_ips"]["store"]["address"] == found["address"]
    assert answer["floating_ips"]["shop"]["address"] != found["address"]


def test_deleting_a_vip_keeps_its_floating_ip_and_warns_that_it_is_unassigned(
    public: FloatingIpModule, warnings: list[str]
) -> None:
    found = public()["floating_ips"]["shop"]

    entry = {"name": "shop", "address": VIP, "state": "absent"}
    public.run(openstack_vip.main, vips=[entry], **public.options)

    (warning,) = warnings
    assert f"The floating IP {found['address']} was on {VIP} and is now unassigned" in warning
    assert public.neutron.get_ip(found["id"]).port_id is None


def test_a_subnet_without_an_external_gateway_is_reported_before_anything_changes(tenant: Tenant, run: Run) -> None:
    public = FloatingIpModule(tenant, run)
    external(tenant, "203.0.113.0/24")
    route(tenant, public.subnet_id, None)

    (problem,) = public(check=True)["problems"]

    assert "expected a router with an external gateway in the subnet" in problem


def test_the_option_network_is_required_without_a_router_and_with_two_external_networks(
    tenant: Tenant, run: Run
) -> None:
    public = FloatingIpModule(tenant, run)
    one, two = external(tenant, "203.0.113.0/24"), external(tenant, "198.51.100.0/24")

    (problem,) = public(check=True)["problems"]

    assert "expected the external network in `network`" in problem
    assert one.id in problem
    assert public(check=True, network=two.id)["floating_ips"]["shop"]["network_id"] == two.id
    assert "expected one external network 'lan'" in public(check=True, network="lan")["msg"]
