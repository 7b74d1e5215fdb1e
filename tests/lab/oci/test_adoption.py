# SPDX-License-Identifier: GPL-3.0-or-later
"""The first run on nodes whose addresses another program has served so far."""

from unittest.mock import ANY

from lab.cloud.names import COMPARTMENT_ID, TENANCY_ID
from tests.lab.oci.story import ADOPTED, DEMO_VIPS, EVERYBODY, NEW_VIP, OWNER, WIDE
from tests.lab.support.recipe import builds
from tests.lab.support.traffic import without_loss
from tests.lab.support.web import pid


@builds(ADOPTED)
def test_a_cluster_built_from_oracles_tutorials_is_adopted_without_a_lost_packet(cluster, lab):
    before, process = cluster.ids(), pid(cluster, OWNER)

    with without_loss(cluster):
        play = cluster.converge()

    assert cluster.ids() == {**before, NEW_VIP["address"]: ANY}
    for interface in ("ens5", "ens6"):
        assert f"{cluster.name}: interface {interface} of {OWNER} now configured by cloudvip" in play.listed
    assert {node: pid(cluster, node) for node in cluster.nodes} == {**dict.fromkeys(cluster.nodes, 0), OWNER: process}
    assert set(lab.holders().values()) == {OWNER}
    assert all(cluster.carriers(vip["address"]) == [OWNER] for vip in (*DEMO_VIPS, NEW_VIP))
    assert {p["lifetime"] for p in cluster.control.raw_status()["private_ips"]} == {"RESERVED"}
    # Other servers may need them: the policy and the group stay as they are.
    (policy,) = lab.identity().list_policies(COMPARTMENT_ID).data
    assert (policy.name, policy.statements) == ("OCIVIP_policy", [WIDE])
    (listed,) = lab.identity().list_dynamic_groups(TENANCY_ID).data
    # The list omits the matching rule, as Oracle's does.
    group = lab.identity().get_dynamic_group(listed.id).data
    assert (group.name, group.matching_rule) == ("OCIVIP", EVERYBODY)
