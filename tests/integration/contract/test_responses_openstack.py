# SPDX-License-Identifier: GPL-3.0-or-later
"""Remove each field from a real Neutron's responses: a run must still give the right result, or name the field."""

import re
from functools import partial
from itertools import count
from types import SimpleNamespace

import pytest
import requests
from ansible_collections.cloudvip.ha.plugins.module_utils._openstack import session

from tests.integration.contract.api_response import ApiResponseSubject
from tests.integration.contract.openstack import STRANGER
from tests.integration.contract.tenancy import Site
from tests.unit.omissions import STAGES

pytestmark = [pytest.mark.slow, pytest.mark.root, pytest.mark.parametrize("cloud", ["openstack"], indirect=True)]
PREFIX = "2001:db8:1::/64"
# Null is a value of these fields, such as "any protocol", so a response with null is complete.
NULL_IS_A_VALUE = re.compile(
    r"gateway_ip|ipv6_address_mode|external_gateway_info"
    r"|security_group_rules\.(protocol|port_range_m..|remote_\w+|description)"
)


class Project(ApiResponseSubject):
    session = session
    forms = ("absent", "null")
    generated = re.compile(r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|203\.0\.113\.\d+")
    # Until a new object has its tags, it looks like one of a user's that has no description.
    ambiguous = (
        "List ports ports.description null",
        "List floating IPs floatingips.description null",
        "List security groups security_groups.description null",
    )

    def __init__(self, site, monkeypatch):
        super().__init__(site, monkeypatch)
        self.numbers = count()

    def forms_of(self, path):
        return ("absent",) if NULL_IS_A_VALUE.fullmatch(".".join(path[1:])) else self.forms

    def save(self):
        name = f"sweep{next(self.numbers)}"
        self.cloud.plane.save(name)
        return partial(self.cloud.plane.restore, name)

    def intercept(self):
        send = requests.Session.send

        def cached(client, request, **options):
            key = request.method, request.url, request.body, request.headers.get("If-Match")
            is_write = request.method != "GET" and not request.url.endswith("/auth/tokens")
            return self.replay.call(key, partial(send, client, request, **options), lambda got: is_write and got.ok)

        self.monkeypatch.setattr(requests.Session, "send", cached)


@pytest.fixture
def tenancy(cloud):
    """A project with IPv6, in which other people have an object of each kind and a port without an address."""
    stranger, fact = cloud.machines[STRANGER], cloud.fact
    cloud.call("POST", "subnets", subnet={"network_id": cloud.lan.id, "ip_version": 6, "cidr": PREFIX})
    bare = cloud.call("POST", "ports", port={"network_id": cloud.lan.id, "fixed_ips": []})
    cloud.machines = {**cloud.machines, "bare": SimpleNamespace(id=bare["id"])}
    cloud.reserve("192.0.2.200", ["cloudvip-cluster=other"], description="cloudvip-cluster=other")
    cloud.call("POST", "floatingips", floatingip={"floating_network_id": cloud.internet.id, "port_id": stranger.id})
    cloud.call("POST", "floatingips", floatingip={"floating_network_id": cloud.internet.id})
    node = cloud.machines["m1"].id
    cloud.change(node, allowed_address_pairs=[{"ip_address": "198.51.100.0/24", "mac_address": "02:00:00:00:00:01"}])
    cloud.call("PUT", f"ports/{node}/tags", tags=["team=x"])
    cloud.fact = lambda machine: {**fact(machine), "vnics": [{**fact(machine)["vnics"][0], "ipv6_subnet_cidr": PREFIX}]}
    return cloud


def made(tenancy):
    """A cluster that creates every kind of object."""
    site = Site.full(tenancy)
    site.vip("app")["address"] = "2001:db8:1::50/64"
    site.variables["engine"] = "pacemaker"
    return site


def brought(tenancy):
    """Return a cluster that uses objects which the user has created."""
    site = Site.full(tenancy)
    tenancy.bring(site)
    return site


@pytest.mark.parametrize("stage", STAGES)
@pytest.mark.parametrize("inventory", [made, brought])
def test_a_missing_response_field_gives_the_right_result_or_an_error_that_names_it(
    swept, tenancy, monkeypatch, inventory, stage
):
    swept(Project(inventory(tenancy), monkeypatch), stage)
