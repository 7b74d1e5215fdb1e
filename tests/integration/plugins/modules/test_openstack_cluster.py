# SPDX-License-Identifier: GPL-3.0-or-later
"""The handling of a cluster's objects that is specific to OpenStack. The contract suite tests the rest."""

import pytest

from tests.integration.contract import openstack
from tests.integration.contract.tenancy import MACHINES, Site
from tests.integration.contract.test_ownership import assert_refused, assert_served, plain

pytestmark = [pytest.mark.slow, pytest.mark.root]
CLUSTER = "cloudvip-cluster=web"


@pytest.fixture
def cloud(request):
    for project in openstack.tenancy(request):
        project.memory = {}
        yield project


def as_released(cloud, site):
    """Build a cluster as 0.2.0 does, which writes nothing on the nodes' ports. Return its floating IP."""

    def made(path, kind, *marks, **attributes):
        found = cloud.call("POST", path, **{kind: {"description": " ".join(marks), **attributes}})
        cloud.call("PUT", f"{path}/{found['id']}/tags", tags=marks)
        return found

    group = made("security-groups", "security_group", CLUSTER, name="cloudvip-web")
    for direction in ("ingress", "egress"):
        rule = {"direction": direction, "protocol": "112", "remote_group_id": group["id"], "description": "VRRP"}
        cloud.call("POST", "security-group-rules", security_group_rule={**rule, "security_group_id": group["id"]})
    for port in map(cloud.machines.get, site.nodes.values()):
        pairs = [{"ip_address": plain(vip)} for vip in site.vips]
        cloud.change(port.id, allowed_address_pairs=pairs, security_groups=[*port.security_group_ids, group["id"]])
    for vip in site.vips:
        marks = CLUSTER, f"cloudvip-vip={vip['name']}"
        port = cloud.reserve(plain(vip), marks, name=f"web-{vip['name']}", description=" ".join(marks))
    assert vip["public_ip"]
    public = made("floatingips", "floatingip", *marks, floating_network_id=cloud.internet.id, port_id=port["id"])
    return public["floating_ip_address"]


def test_the_objects_of_0_2_0_are_adopted_without_being_recreated(cloud):
    site, before = Site.full(cloud), cloud.snapshot()
    public = as_released(cloud, site)
    keys = set(cloud.snapshot())
    assert_refused(cloud, Site.full(cloud, machines=MACHINES[2:4], first=60).run, "same name")

    site.run()
    assert (set(cloud.snapshot()), [*assert_served(site).values()]) == (keys, [public])
    assert site.run().changes == []

    site.teardown()
    assert cloud.snapshot() == before


def test_the_objects_of_0_2_0_can_be_torn_down_without_a_run_before(cloud):
    site, before = Site.full(cloud), cloud.snapshot()
    as_released(cloud, site)

    assert site.teardown().said == ""
    assert cloud.snapshot() == before


def test_a_teardown_keeps_a_neutron_port_and_a_floating_ip_that_an_old_release_tagged_but_did_not_create(cloud):
    site = Site.full(cloud)
    site.vips = [site.vip("shop")]
    marks = [CLUSTER, "cloudvip-vip=shop"]
    port = cloud.reserve(plain(site.vip("shop")), marks)
    ip = cloud.call("POST", "floatingips", floatingip={"floating_network_id": cloud.internet.id, "port_id": port["id"]})
    cloud.call("PUT", f"floatingips/{ip['id']}/tags", tags=marks)
    before = cloud.snapshot()

    site.run()
    said = site.teardown().said

    assert cloud.snapshot() == before
    assert port["id"] in said
    assert ip["floating_ip_address"] in said


def test_a_floating_ip_follows_a_vip_whose_address_is_edited(cloud):
    site = Site.full(cloud)
    site.vips = [site.vip("shop")]
    site.run()
    (public,) = assert_served(site).values()

    site.vip("shop")["address"] = cloud.address(55)
    site.run()

    assert assert_served(site) == {plain(site.vip("shop")): public}


def test_an_administrator_builds_the_cluster_in_the_project_of_the_nodes(cloud):
    site, member = Site.full(cloud), cloud.connection
    cloud.connection = {**member, "cloud": "admin"}
    site.run()

    cloud.connection = member
    assert assert_served(site)
    assert site.run().changes == []
