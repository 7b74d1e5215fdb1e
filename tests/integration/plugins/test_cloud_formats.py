# SPDX-License-Identifier: GPL-3.0-or-later
"""A run adopts the cloud's objects with the names and tags that each release has given them."""

from dataclasses import replace

import pytest

from tests.formats import distinct
from tests.integration.contract.aws import Aws
from tests.integration.contract.tenancy import Site
from tests.integration.roles.oci.cluster import ROUTES, TABLE, WEB, Cluster


def kinds(cloud):
    iam = cloud.iam
    return cloud.private_ips, cloud.public_ips, cloud.network_security_groups, iam.dynamic_groups, iam.policies


@pytest.mark.parametrize("made", distinct("oci").values(), ids=distinct("oci"))
def test_a_release_s_objects_in_oracle_cloud_are_kept_by_a_run_and_its_marked_ones_deleted_by_a_teardown(world, made):
    cluster, lab, cloud = Cluster(world.lab, world.topology), world.lab, world.lab.cloud
    model = cluster.model({**cluster.vip("web", WEB, "ens5"), "public_ip": True, "routes": ROUTES})
    cluster.build(model)
    (public,), (security,), (group,), (policy,) = (kind.values() for kind in kinds(cloud)[1:])
    objects = cluster.addresses()[WEB], public, security, group, policy
    fields = made["private_ip"], made["public_ip"], made["security_group"], *made["dynamic_group"], *made["policy"]
    for kind, each, values in zip(kinds(cloud), objects, fields, strict=True):
        kind[each.id] = replace(each, **values)
    rules = [replace(rule, description=made["route"][0]) for rule in cloud.route_tables[TABLE].rules]
    lab.do(cloud.update_route_table(TABLE, rules))
    before = list(map(set, kinds(cloud)))

    cluster.build(model)
    assert (list(map(set, kinds(cloud))), cluster.build(model)) == (before, [])
    assert cluster.step(model, "remove")["refusal"] == ""

    assert not any((*kinds(cloud)[2:], cloud.route_tables[TABLE].rules))
    left = bool(cluster.addresses()), bool(cloud.public_ips)
    assert left == (not made["private_ip"]["freeform_tags"], not made["public_ip"]["freeform_tags"])


@pytest.mark.slow
@pytest.mark.parametrize("made", distinct("aws").values(), ids=distinct("aws"))
def test_a_release_s_objects_in_aws_are_kept_by_a_run_and_deleted_by_a_teardown(account, made):
    cloud = Aws(account)
    account.ec2.history.keep()
    vips = [
        {"name": "web", "address": "10.10.1.50/24"},
        {"name": "nat", "address": "10.99.0.10/32", "public_ip": True, "snat": True},
    ]
    site, before = Site(cloud, "web", {"n1": "m1", "n2": "m2"}, vips, {}, {}), cloud.snapshot()
    site.run()
    for kind, tagged in made.items():
        ours = [each for each in cloud.now.all(kind) if "cloudvip" in str(each.get("Tags"))]
        for each, tags in zip(ours, tagged, strict=True):
            each["Tags"] = [{"Key": key, "Value": value} for key, value in tags.items()]
    account.ec2.history.keep()

    assert [change for change in site.run().changes if "the tags " not in change] == []
    site.teardown()
    assert cloud.snapshot() == before
