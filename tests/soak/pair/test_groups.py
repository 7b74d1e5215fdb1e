# SPDX-License-Identifier: GPL-3.0-or-later
"""One run renames, splits and merges groups on both nodes. Every VIP and every service stays where it is."""

from tests.lab.pair.story import BOTH
from tests.lab.support.inventories import extra
from tests.lab.support.recipe import on
from tests.lab.support.traffic import without_loss
from tests.lab.support.web import UNIT

# Each VIP's group before and after the run, and its holder. Every group prefers the other node.
VIPS = {
    "app": ("main", "named", "n2"),
    "split": ("main", "apart", "n2"),
    "renamed": ("old", "new", "n1"),
    "left": ("one", "both", "n2"),
    "right": ("two", "both", "n2"),
    "stem": ("tree", "tree", "n2"),
    "leaf": ("tree", "leaf", "n2"),
    "sameid": ("first", "second", "n2"),
    "newid": ("fixed", "fixed", "n2"),
}
ADDRESSES = {name: f"10.10.1.{number}" for number, name in enumerate(VIPS, 50)}
ROUTER_IDS = {"first": 77, "fixed": 78}, {"second": 77, "fixed": 79}
# The VIPs that have a service of the same name.
SERVED = ("app", "renamed", "leaf")
BEFORE, AFTER = 0, 1


def describe(cluster, when):
    preferred = {"n1": "n2", "n2": "n1"}
    cluster.settings |= {
        "cloudvip_vips": [
            {"name": name, "address": f"{ADDRESSES[name]}/24", "group": row[when], "preferred_node": preferred[row[-1]]}
            for name, row in VIPS.items()
        ],
        "cloudvip_services": [{"name": name, "unit": name, "group": VIPS[name][when]} for name in SERVED],
        "cloudvip_virtual_router_ids": ROUTER_IDS[when],
    }


def build(cluster):
    for name in SERVED:
        cluster.everywhere(f"printf '{UNIT}' >/etc/systemd/system/{name}.service && systemctl daemon-reload")
    describe(cluster, BEFORE)
    cluster.run("site.yml")
    for name, (group, _, node) in VIPS.items():
        if (holder := cluster.lab.holders()[ADDRESSES[name]]) != node:
            cluster.sh(holder, f"cloudvip move {group}")


def regroup(cluster, when, playbook):
    """Run the playbook with the groups of BEFORE or AFTER, and assert that no VIP moves and no service restarts."""
    processes = f"systemctl show --property=MainPID --value {' '.join(SERVED)}"
    before = cluster.everywhere(processes)
    cluster.begin()
    describe(cluster, when)

    with without_loss(cluster):
        play = cluster.run(playbook)

    assert "All is well" in play.output
    assert "interrupts" not in play.output
    assert (cluster.moves(), cluster.everywhere(processes)) == ([], before)


def refuses_to_join_the_vips_of_two_nodes(cluster):
    joined = [
        {**vip, "group": "new", "preferred_node": "n2"} if vip["name"] == "split" else vip for vip in cluster.vips
    ]

    refused = cluster.play("site.yml", *extra(cloudvip_vips=joined))

    assert "-e move_group=apart -e move_to=n1" in " ".join(refused.output.split()), refused.failure
    assert set(refused.changed.values()) == {0}
    return joined


@on(*BOTH)
def test_changing_vip_groups_moves_no_vip_and_merging_groups_on_different_nodes_is_refused(cluster):
    build(cluster)

    regroup(cluster, AFTER, "playbooks/vips.yml")

    cluster.settings["cloudvip_vips"] = refuses_to_join_the_vips_of_two_nodes(cluster)
    cluster.run("playbooks/move.yml", *extra(move_group="apart", move_to="n1"))
    with without_loss(cluster):
        cluster.run("site.yml")
