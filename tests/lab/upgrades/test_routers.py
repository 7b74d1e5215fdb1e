# SPDX-License-Identifier: GPL-3.0-or-later
"""Routers with customers, routes, a public IP and open connections."""

from lab.cloud.names import COMPARTMENT_ID
from tests.lab.routers.story import ALLOWED_PATHS, leftovers, reachable
from tests.lab.support.recipe import on_bare, soak
from tests.lab.support.traffic import held_connections
from tests.lab.upgrades.story import build_with_the_release, json_keeps_its_keys, oci_objects, release, upgrade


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
