# SPDX-License-Identifier: GPL-3.0-or-later
"""Rarer runs: a first run in check mode, wrong addresses, a missing permission, new groups and a rebuilt node."""

import re
from dataclasses import replace

import oci
import pytest

from lab.cloud.names import COMPARTMENT_ID
from tests.lab.oci.story import DEMO, DEMO_VIPS, NEW_VIP, ORACLE
from tests.lab.pair.story import BOTH
from tests.lab.support.inventories import extra
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import on, on_bare

PERMISSIONS = ["PRIVATE_IP_READ", "PRIVATE_IP_UPDATE", "VNIC_READ", "VNIC_ASSIGN", "VNIC_UNASSIGN"]
ALONE = extra(pacemaker_properties={"no-quorum-policy": "ignore"})
BARE = [replace(pair, parent=None) for pair in BOTH]


@on_bare(BARE[0])
def test_check_mode_changes_nothing_and_its_diff_has_the_configuration_but_not_the_agents_source(cluster):
    play = cluster.run("site.yml", "--check", "--diff")

    assert all(play.changed.values())
    assert cluster.ids() == {}
    assert cluster.sh("n1", "command -v corosync; command -v keepalived", check=False) == ""
    assert sum(line.startswith(("+", "-")) for line in play.output.splitlines()) < 600
    assert '+          "address": "10.10.1.50",' in play.output
    assert "+import " not in play.output


@on_bare(*(replace(pair, up="--topology pair --preinstalled") for pair in BARE))
def test_check_mode_predicts_a_first_run_on_nodes_that_have_the_engine_installed(cluster):
    play = cluster.run("site.yml", "--check", "--diff")

    assert all(play.changed.values())
    assert cluster.ids() == {}


@on(DEMO)
@pytest.mark.parametrize("address", ["192.0.2.9", "10.0.0.10"], ids=["in no subnet", "a client's"])
def test_an_address_that_cannot_be_a_vip_is_refused_before_anything_is_touched(cluster, address):
    before = cluster.control.raw_status()["private_ips"]

    play = cluster.play("site.yml", *extra(cloudvip_vips=[*DEMO_VIPS, {**NEW_VIP, "address": address}]))

    assert play.returncode != 0
    assert "cloudvip_vips" in play.output
    assert address in play.output
    assert set(play.changed.values()) == {0}
    assert cluster.control.raw_status()["private_ips"] == before


# This test needs routers: doctor uses VNIC_READ only to read their source/destination check.
@on(ORACLE)
@pytest.mark.parametrize("permission", PERMISSIONS)
def test_the_iam_policy_has_five_permissions_and_doctor_names_one_that_is_taken_away(cluster, lab, permission):
    identity, details = lab.identity(), oci.identity.models.UpdatePolicyDetails
    (policy,) = identity.list_policies(COMPARTMENT_ID).data
    assert sorted(re.findall(r"request.permission='(\w+)'", " ".join(policy.statements))) == sorted(PERMISSIONS)
    fewer = [re.sub(rf"(, )?request.permission='{permission}'(?(1)|(, )?)", "", s) for s in policy.statements]

    identity.update_policy(policy.id, details(statements=fewer))
    try:
        play = cluster.play("playbooks/doctor.yml")
    finally:
        identity.update_policy(policy.id, details(statements=policy.statements))

    assert play.returncode != 0
    assert f"dynamic group {permission}; nothing else is lacking" in play.output


@on(DEMO)
def test_a_vip_is_put_into_another_vip_group_and_no_vip_loses_a_packet(cluster, traffic):
    grouped = [{**vip, "group": "edge"} if vip["name"] == "pod1" else vip for vip in DEMO_VIPS]

    cluster.run("site.yml", *extra(cloudvip_vips=grouped))
    assert "cloudvip-edge" in cluster.sh("vr1", "crm_resource --list-raw")
    cluster.run("site.yml")

    assert (traffic.lost(), cluster.moves()) == ({}, [])
    cluster.wait_until_well()


@on(DEMO)
def test_a_node_that_is_rebuilt_under_its_name_joins_and_moves_nothing(cluster, traffic):
    cluster.sh(
        cluster.standby,
        "systemctl stop pacemaker corosync cloudvip-token.timer && rm -rf /var/lib/pacemaker/cib/* "
        "/var/lib/corosync/* /etc/corosync/authkey /etc/corosync/corosync.conf /etc/cloudvip /run/cloudvip "
        "/usr/lib/cloudvip /usr/lib/ocf/resource.d/cloudvip /usr/sbin/cloudvip",
    )

    cluster.run("site.yml")

    cluster.wait_until_well()
    assert (traffic.lost(), cluster.moves()) == ({}, [])


@on(DEMO)
def test_the_last_of_three_routers_serves_alone_and_a_location_constraint_moves_the_vips_back_later(cluster, lab):
    cluster.spoil()
    cluster.run("site.yml", *ALONE)
    cluster.sh("vr1", "pcs constraint location cloudvip-main prefers vr1=1000")

    for action, holder in (("cut", "vr3"), ("on", "vr1")):
        lab.run("power", action, "vr1", "vr2")
        wait_until(f"{holder} to serve", lambda node=holder: set(lab.holders().values()) == {node}, 90)

    assert set(cluster.run("site.yml", *ALONE).changed.values()) == {0}
