# SPDX-License-Identifier: GPL-3.0-or-later
"""Routers with customers, routes, a public IP and open connections."""

import re

from lab.cloud.names import COMPARTMENT_ID
from tests.lab.routers.story import ALLOWED_PATHS, leftovers, reachable
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import on_bare, soak
from tests.lab.support.traffic import Traffic, held_connections, without_loss
from tests.lab.support.vnics import pending
from tests.lab.upgrades.story import build_with_the_release, json_keeps_its_keys, oci_objects, release, upgrade

NEW = "10.0.0.12"


def routers(commit, engine):
    return release(commit, engine, "lab-customers", "--topology customers --nodes 2")


@on_bare(
    routers("41aa3d85", "pacemaker"),
    soak(routers("00ddd675", "keepalived")),
    soak(routers("9108459b", "keepalived")),
    soak(routers("8c6c1723", "pacemaker")),
)
def test_routers_are_upgraded_fail_over_and_are_removed(cluster, lab):
    del cluster.hosts[cluster.nodes.pop()]
    cluster.vips[0]["public_ip"] = True

    def routes():
        tables = [lab.network().get_route_table(table).data for table in cluster.settings["route_tables"].values()]
        return {(table.id, rule.destination, rule.network_entity_id) for table in tables for rule in table.route_rules}

    def public_ips():
        found = lab.network().list_public_ips("REGION", COMPARTMENT_ID).data
        return {(each.id, each.ip_address, each.assigned_entity_id) for each in found}

    at_first = oci_objects(cluster)
    build_with_the_release(cluster)
    if cluster.recipe.release == "00ddd675":
        cluster.settings["cloudvip_forwarding"] = "all"
    made = routes(), public_ips()
    assert [len(each) for each in made] == [4, 1]

    with held_connections(cluster, 100) as connections:
        cluster.wait_for_connections(100)
        with json_keeps_its_keys(cluster):
            upgrade(cluster)
            cluster.wait_for_connections(100)
        assert reachable() == ALLOWED_PATHS
        old = cluster.cut_the_power()
        assert connections.survival().survived == 100
    assert reachable() == ALLOWED_PATHS
    assert (routes(), public_ips()) == made
    cluster.control.nemesis("start", old)
    cluster.wait_until_well()

    teardown = cluster.tear_down()

    # 00ddd675 does not tag the public IP that it creates. The teardown keeps an untagged one unassigned, and reports
    # it.
    left = public_ips()
    expected = [] if cluster.recipe.release != "00ddd675" else [(True, None)]
    assert [(address in teardown.output, assigned) for _, address, assigned in left] == expected
    # The compartment's OCID appears only in the listing of such a public IP.
    assert oci_objects(cluster) == at_first.union(*({each, COMPARTMENT_ID} for each, _, _ in left))
    assert (routes(), lab.holders(), leftovers(cluster)) == (set(), {}, "")


@on_bare(
    routers("978522ec", "pacemaker"),
    routers("978522ec", "keepalived"),
    soak(routers("3bb9b85a", "pacemaker")),
    soak(routers("3bb9b85a", "keepalived")),
    soak(routers("514825ec", "pacemaker")),
    soak(routers("514825ec", "keepalived")),
)
def test_routers_with_a_pending_vip_are_upgraded_and_serve_it_when_the_cloud_lets_them(cluster):
    del cluster.hosts[cluster.nodes.pop()]
    cluster.settings["vip_agent_verify_timeout"], released = 10, cluster.checkout
    build_with_the_release(cluster)
    cluster.begin()
    holder, current, cluster.checkout = cluster.holder, cluster.checkout, released
    cluster.vips.append({"name": "new", "address": f"{NEW}/28"})
    known = "|".join(map(re.escape, cluster.vip_ids.values()))
    cluster.fault("status", status=400, code="LimitExceeded", method="PUT", node=holder, path=f"privateIps/(?!{known})")
    assert "LimitExceeded" in cluster.play("site.yml").output
    assert list(pending(cluster, holder)) == [NEW]
    cluster.checkout = current

    with without_loss(cluster, without=[NEW]), held_connections(cluster, 100) as connections:
        assert "LimitExceeded" in cluster.play("site.yml").failure
        assert all("pending_cause" in each for each in cluster.everywhere("cloudvip status --json"))
        assert list(pending(cluster, holder)) == [NEW]
        cluster.control.clear_faults()
        wait_until("the pending VIP", lambda: cluster.lab.holders()[NEW] == holder, 90)
        assert "All is well" in cluster.run("site.yml").output
        assert connections.survival().survived == 100


@on_bare(release("3bb9b85a", "keepalived", "lab", "--nodes 2"))
def test_routers_with_only_vips_forward_while_the_run_is_refused_and_are_upgraded_with_the_line_of_the_refusal(cluster):
    del cluster.hosts[cluster.nodes.pop()]
    for vip in cluster.vips:
        del vip["routes"]
    build_with_the_release(cluster)
    cluster.begin()
    state = "cat /etc/cloudvip/config.json /etc/sysctl.d/zz-cloudvip.conf; nft --stateless list ruleset"
    before = cluster.everywhere(state)

    with Traffic(cluster, kinds=("flow",)) as forwarded:
        refused = [cluster.play("site.yml", *options) for options in (["--check"], [])]
        assert forwarded.lost() == {}
        assert min(each.sent for each in forwarded.measured().values()) > 100
    assert cluster.everywhere(state) == before
    assert all(each.returncode != 0 and set(each.changed.values()) == {0} for each in refused)

    name, value = re.search(r"For routers, write `(\w+): (\w+)`", refused[-1].output).groups()
    cluster.settings[name] = value
    upgrade(cluster)
