# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster's instances move to another compartment, while its groups and policies stay where they were made."""

from dataclasses import replace

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._model.absence import member_facts

from lab.cloud.names import COMPARTMENT_ID, FURTHER_COMPARTMENT_ID, SPARE_COMPARTMENT_ID
from tests.integration.roles.oci.cluster import NODES, ROUTES, WEB, Cluster

HTTPS = [{"protocol": "tcp", "ports": "443", "source": "0.0.0.0/0"}]
FENCE, MOVE = "INSTANCE_POWER_ACTIONS", "PRIVATE_IP_UPDATE"


@pytest.fixture(params=[COMPARTMENT_ID, FURTHER_COMPARTMENT_ID], ids=["with its subnets", "apart from its subnets"])
def cluster(world, request):
    cluster = Cluster(world.lab, world.topology)
    for subnet in world.topology.subnets if request.param == FURTHER_COMPARTMENT_ID else ():
        cluster.move_to_another_compartment(subnet.name)
    return cluster


def fenced(cluster, **keys):
    vip = {**cluster.vip("web", WEB, "ens5"), "public_ip": True, "routes": ROUTES, **keys}
    return {**cluster.model(vip), "cloud": "oci", "fencing": "oci"}


def move(cluster, *nodes):
    """Move instances, whose stored configuration still has the old compartment."""
    cluster.site = {"members": member_facts({node: cluster.facts(node) for node in NODES})}
    instances = cluster.lab.cloud.instances
    for key in (cluster.facts(node)["instance_id"] for node in nodes):
        instances[key] = replace(instances[key], compartment_id=SPARE_COMPARTMENT_ID)


def granted(cluster, permission):
    """Return the compartments in which the nodes have a permission."""
    node, iam = cluster.facts("vr1")["instance_id"], cluster.lab.cloud.iam
    everywhere = (COMPARTMENT_ID, FURTHER_COMPARTMENT_ID, SPARE_COMPARTMENT_ID)
    return {each for each in everywhere if iam.permitted(node, permission, each, {})}


@pytest.mark.parametrize("security", [True, False])
def test_the_permissions_follow_moved_instances_and_no_object_is_duplicated(cluster, security):
    cloud, model = cluster.lab.cloud, fenced(cluster, ports=HTTPS)
    cluster.build(model, security=security)
    objects, network = (
        {*cloud.network_security_groups, *cloud.public_ips},
        cloud.compartment_of(cluster.addresses()[WEB].subnet_id),
    )
    move(cluster, *NODES)

    cluster.step(model, "main", security=security)
    assert granted(cluster, FENCE) == {COMPARTMENT_ID, SPARE_COMPARTMENT_ID}
    cluster.build(model, security=security)

    assert (granted(cluster, FENCE), granted(cluster, MOVE)) == (
        {SPARE_COMPARTMENT_ID},
        {SPARE_COMPARTMENT_ID, network},
    )
    assert {*cloud.network_security_groups, *cloud.public_ips} == objects
    cluster.site = None
    assert cluster.build(model, security=security) == []


def test_after_the_instances_have_moved_ports_still_close_and_a_teardown_leaves_nothing(cluster):
    cloud = cluster.lab.cloud
    cluster.build(fenced(cluster, ports=HTTPS))
    move(cluster, *NODES)
    cluster.build(fenced(cluster, ports=HTTPS))
    cluster.site = None

    cluster.build(fenced(cluster))
    assert [group.name for group in cloud.network_security_groups.values()] == ["cloudvip-vrouters"]
    cluster.step(fenced(cluster), "remove")

    assert not any((cloud.network_security_groups, cloud.public_ips, cloud.iam.policies, cloud.iam.dynamic_groups))


@pytest.mark.parametrize("node", ["vr1", "vr2"])
def test_nodes_in_two_compartments_can_fence_each_other(cluster, node):
    cluster.build(fenced(cluster))
    move(cluster, node)

    cluster.build(fenced(cluster))

    assert granted(cluster, FENCE) == {COMPARTMENT_ID, SPARE_COMPARTMENT_ID}
