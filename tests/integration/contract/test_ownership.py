# SPDX-License-Identifier: GPL-3.0-or-later
"""A run deletes only the objects that the cluster has created. Tested for every kind of object in every cloud."""

import contextlib
import re

import pytest
import yaml
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import RefusalError
from ansible_collections.cloudvip.ha.plugins.plugin_utils._clouds import CLOUDS
from ansible_collections.cloudvip.ha.plugins.plugin_utils._operations.removal import without_vips

from tests.integration.contract.tenancy import MACHINES, Site

pytestmark = pytest.mark.slow
NAMES = [name for name, record in CLOUDS.items() if record.kinds]
each_cloud = pytest.mark.parametrize("cloud", NAMES, indirect=True)
each_kind = pytest.mark.parametrize(
    ("cloud", "kind"),
    [(name, kind) for name in NAMES for kind in CLOUDS[name].kinds],
    indirect=["cloud"],
)


def possible(cloud, verb):
    return [kind for kind in CLOUDS[cloud.name].kinds if (kind, verb) not in cloud.impossible]


def differing(before, after):
    """Return the keys of the objects that were created, changed or deleted between two snapshots, by kind."""
    found = {}
    for key in sorted({*before, *after}):
        if before.get(key) != after.get(key):
            found.setdefault((after.get(key) or before[key]).kind, []).append(key)
    return found


def built(cloud, **options):
    """Build a cluster. Return its Site, the snapshot from before, and the keys of its objects by kind."""
    site = Site.full(cloud, **options)
    before = cloud.snapshot()
    site.run()
    return site, before, differing(before, cloud.snapshot())


def plain(vip):
    return vip["address"].partition("/")[0]


def assert_served(site):
    """Assert that each VIP has its public address and its routes, and return the public addresses by VIP."""
    served = site.cloud.served(site)
    for vip in (vip for vip in site.vips if vip.get("state") != "absent"):
        public, destinations = served[plain(vip)]
        assert bool(public) == bool(vip.get("public_ip"))
        assert destinations == sorted(route["destination"] for route in vip.get("routes", ()))
    return {address: public for address, (public, _) in served.items() if public}


def assert_refused(cloud, playbook, *words):
    before = cloud.snapshot()
    with pytest.raises(RefusalError) as refusal:
        playbook()
    assert [word for word in words if word not in str(refusal.value)] == []
    assert cloud.snapshot() == before


@each_cloud
def test_a_teardown_deletes_every_created_object_and_leaves_another_cluster_alone(cloud):
    neighbour, _, _ = built(cloud, name="web2", machines=MACHINES[2:4], first=60)
    site, before = Site.full(cloud), cloud.snapshot()
    assert site.run(check=True).changes
    assert cloud.snapshot() == before

    first = site.run()
    (public,) = assert_served(site).values()
    made = cloud.snapshot()
    assert set(differing(before, made)) == set(CLOUDS[cloud.name].kinds)
    assert f"has the new public address {public}." in first.said

    assert site.run() == ([], f"VIP shop {plain(site.vip('shop'))} has the public address {public}.")
    assert site.teardown(check=True).changes
    assert cloud.snapshot() == made

    assert site.teardown().said == ""
    assert cloud.snapshot() == before
    assert neighbour.run().changes == []


@each_cloud
def test_cloud_objects_that_the_user_created_are_used_and_a_teardown_returns_them_to_their_prior_state(cloud):
    site = Site.full(cloud)
    brought = cloud.bring(site)
    before = cloud.snapshot()
    assert set(brought) == set(possible(cloud, "bring"))

    first = site.run()
    (public,) = assert_served(site).values()
    assert public in brought["public address"]
    assert re.search(f"count as yours.*{public}", first.said)
    again = site.run()
    assert again.changes == []
    assert "brought" not in again.said

    assert public in site.teardown().said
    assert cloud.snapshot() == before


@pytest.mark.parametrize("cloud", ["oci", "aws"], indirect=True)
def test_a_guests_teardown_moves_nothing_that_the_owners_resources_have_taken_to_another_node(cloud):
    site = Site.full(cloud)
    cloud.bring(site)
    site.run()
    model = site.model() | {"engine": "existing_pacemaker"}
    site.model = lambda: model
    first, second = (cloud.fact(machine)["vnics"][0]["vnic_id"] for machine in site.nodes.values())

    site.teardown()

    left = " ".join(str(each) for each in cloud.snapshot().values() if each.kind in ("address", "route"))
    assert (first in left, second in left) == (True, False)


@each_cloud
def test_a_run_warns_that_a_teardown_will_leave_cloud_objects_whose_ownership_tags_were_removed(cloud):
    site, before, _ = built(cloud)
    cloud.untag()

    announced = site.run(check=True).said
    (note,) = (line for line in site.run().said.splitlines() if "count as yours" in line)
    assert note in announced
    site.teardown()

    left = differing(before, cloud.snapshot())
    # A source check is only a setting, and an interface stays because it carries a brought address.
    kinds, remaining = left.keys() - {"source check", "interface", ""}, cloud.snapshot()
    keys = [key for kind in kinds for key in left[kind] if key in remaining]
    assert {"address", "public address"} <= left.keys()
    for key in keys:
        assert any(word in note for word in key.split() if re.search(r"\d", word)), (key, note)


@each_cloud
def test_cloud_objects_that_were_renamed_by_hand_are_still_found_and_torn_down(cloud):
    site, before, ours = built(cloud)
    public = assert_served(site)
    for kind in possible(cloud, "rename"):
        for key in ours[kind]:
            cloud.rename(key)
    keys = set(cloud.snapshot())
    assert site.lacks() == []

    site.vip("shop")["name"] = "store"
    site.run()
    assert (set(cloud.snapshot()), assert_served(site)) == (keys, public)

    for kind in possible(cloud, "rename"):
        cloud.rename(ours[kind][0])
    site.teardown()
    assert cloud.snapshot() == before


@each_cloud
def test_objects_deleted_by_hand_are_reported_and_recreated_and_do_not_block_a_teardown(cloud):
    site, before, _ = built(cloud)

    def delete(kind):
        while keys := differing(before, cloud.snapshot()).get(kind):
            cloud.delete(keys[0])
            assert keys[0] not in differing(before, cloud.snapshot()).get(kind, ())

    for kind in CLOUDS[cloud.name].kinds:
        old = assert_served(site)
        delete(kind)
        # The node itself reports a lost interface, and no traffic depends on the membership tag.
        assert site.lacks() or kind in ("interface", "membership"), kind
        repair = site.run()
        assert repair.changes, kind
        assert ("new public address" in repair.said) == (kind == "public address"), kind
        assert assert_served(site) == old or kind == "public address", kind

    # A public address whose VIP has gone is still the cluster's.
    delete("address")
    site.teardown()
    assert cloud.snapshot() == before


@each_kind
def test_a_teardown_keeps_and_reports_a_cloud_object_that_was_reassigned_to_a_foreign_machine(cloud, kind):
    if (kind, "give away") in cloud.impossible:
        assert cloud.impossible[kind, "give away"]
        return
    site, _, ours = built(cloud)
    key = ours[kind][0]
    cloud.give_away(key)

    with contextlib.suppress(RefusalError):
        site.run(claims=False)
    assert cloud.serves_stranger(key)

    said = site.teardown().said
    assert cloud.serves_stranger(key)
    assert any(word in said for word in key.split() if re.search(r"\d", word)), said


@each_cloud
def test_a_second_cluster_with_the_same_name_is_refused_while_a_machine_of_the_first_exists(cloud):
    built(cloud)
    namesake = Site.full(cloud, machines=MACHINES[2:4], first=60)
    living = cloud.fact(MACHINES[1])["instance_id"]
    cloud.terminate(MACHINES[0])
    cloud.stop(MACHINES[1])

    for playbook in (namesake.run, namesake.teardown, lambda: namesake.step("members", namesake.model())):
        assert_refused(cloud, playbook, "same name", living)

    # Machines cloned from the nodes' images have the same stored list of members, and are refused too.
    cloud.memory.update(dict.fromkeys(MACHINES[2:4], cloud.memory[MACHINES[1]]))
    assert_refused(cloud, namesake.run, "same name", living)


@each_cloud
def test_a_second_cluster_with_the_same_name_is_refused_also_without_a_security_group(cloud):
    site = Site.full(cloud)
    namesake = Site.full(cloud, machines=MACHINES[2:4], first=60)
    site.settings["security"] = namesake.settings["security"] = False
    site.run()

    assert_refused(cloud, namesake.run, "same name")
    assert_refused(cloud, namesake.teardown, "same name")


@each_cloud
def test_a_cluster_whose_machines_were_all_lost_gets_its_addresses_back(cloud):
    site, before, _ = built(cloud)
    public = assert_served(site)
    for machine in site.nodes.values():
        cloud.terminate(machine)

    again = Site.full(cloud, machines=MACHINES[2:4])
    again.run()
    assert assert_served(again) == public
    assert again.run().changes == []

    again.teardown()
    assert {key: thing for key, thing in cloud.snapshot().items() if thing.kind and before.get(key) != thing} == {}


@each_cloud
def test_dropping_a_node_whose_machine_still_exists_needs_cloudvip_former_nodes(cloud):
    site, before, _ = built(cloud, machines=MACHINES[:4])
    cloud.stop(site.nodes.pop("n4"))
    assert_refused(cloud, site.run, "n4", "cloudvip_former_nodes=n4")
    assert_refused(cloud, site.teardown, "n4")

    site.former = ["n4"]
    assert site.run().changes
    site.former = []

    # A dead node is replaced under its name, while its machine still exists.
    cloud.stop(site.nodes["n3"])
    site.nodes["n3"] = MACHINES[4]
    site.run()
    assert_served(site)

    lost = site.nodes.pop("n3")
    cloud.terminate(lost)
    site.run()
    assert site.run().changes == []

    site.teardown()
    assert {key: thing for key, thing in cloud.snapshot().items() if thing.kind and before.get(key) != thing} == {}


@each_cloud
def test_a_vip_is_deleted_only_with_state_absent_and_a_route_when_it_leaves_the_inventory(cloud):
    site, before, _ = built(cloud)
    (public,) = assert_served(site).values()
    shop, app = site.vip("shop"), site.vip("app")
    old = {plain(shop), plain(app)}

    site.vips.remove(shop)
    app["address"] = cloud.address(55)
    for vip in (vip for vip in site.vips if "routes" in vip):
        vip["routes"] = [cloud.route("172.17.0.0/24")]
    site.run()
    assert_served(site)
    assert any(public in key for key in cloud.snapshot())

    lines = yaml.safe_load("\n".join(re.findall(r"(?m)^ *- \{.*", site.run().said)))
    assert set(map(plain, lines)) == old
    site.vips += lines
    assert site.run().said == ""
    assert [key for key in cloud.snapshot() if {public, *old} & set(key.split())] == []

    # A teardown also deletes the objects that the inventory no longer lists.
    site.vips = lines
    site.teardown()
    assert cloud.snapshot() == before


@each_cloud
def test_a_teardown_announces_each_deletion_also_of_a_vip_that_the_inventory_has_lost(cloud):
    site, _, _ = built(cloud)
    lost = site.vip("shop")
    public = assert_served(site)[plain(lost)]
    site.vips.remove(lost)
    before = cloud.snapshot()

    planned = site.step("removable", without_vips(site.model()))

    assert (planned["changed"], cloud.snapshot()) == (False, before)
    assert {plain(lost), public} <= set(" ".join(planned["deletions"]).split())
    assert [f"cloud: {each}" for each in planned["deletions"]] == site.teardown().changes
