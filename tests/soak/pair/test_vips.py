# SPDX-License-Identifier: GPL-3.0-or-later
"""VIPs come and go, change their group, or vanish from the cloud."""

import re
import time

from tests.lab.pair.story import BOTH, KEEPALIVED, PACEMAKER, VIP
from tests.lab.support import engines
from tests.lab.support.cluster import other
from tests.lab.support.inventories import extra
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import on
from tests.lab.support.traffic import ask

SITE, VIPS = "site.yml", "playbooks/vips.yml"
FIRST, SECOND = "10.10.1.51", "10.10.1.52"


def takes_the_short_path(cluster, playbook):
    """Run a playbook, assert that it examines the takeover, and return whether it has skipped tasks/prepare.yml."""
    output = cluster.run(playbook).output
    assert "[cloudvip.ha.vip_agent : Examine | " in output, output
    return "tasks/prepare.yml" not in output


DELETED = "10.10.1.51"


def operations(cluster, node, since):
    """Return the claims and releases that have ended on a node since a Unix time, with their outcomes."""
    journal = cluster.sh(node, f"journalctl --no-pager --identifier=cloudvip --since=@{since:.3f}")
    return re.findall(r"operation=(claim|release) group=main outcome=(?!started)(\w+)", journal)


def events(cluster, node, address=DELETED):
    return [each["event"] for each in cluster.history(node) if each.get("addresses") == address]


@on(KEEPALIVED)
def test_adding_or_removing_a_vip_skips_the_full_converge_unless_a_node_has_drifted(cluster, lab):
    cluster.spoil()
    holder, before = cluster.holder, lab.holders()
    first, second = {"name": "first", "address": f"{FIRST}/24"}, {"name": "second", "address": f"{SECOND}/24"}

    for playbook, vip, address in ((SITE, first, FIRST), (VIPS, second, SECOND)):
        cluster.vips.append(vip)
        assert takes_the_short_path(cluster, playbook)
        assert (lab.holders()[address], cluster.carriers(address)) == (holder, [holder])

    first["state"] = "absent"
    assert takes_the_short_path(cluster, SITE)

    second["state"] = "absent"
    cluster.sh(cluster.standby, "systemctl disable --now cloudvip-token.timer")
    assert not takes_the_short_path(cluster, VIPS)
    cluster.everywhere("systemctl is-active cloudvip-token.timer")
    assert (lab.holders(), cluster.carriers(FIRST), cluster.carriers(SECOND)) == (before, [], [])

    first["state"], cluster.settings["cloudvip_profile"] = "present", "balanced"
    refused = cluster.play(VIPS)
    assert "cloudvip_profile = 'balanced'" in refused.output, refused.failure
    assert (refused.returncode, set(refused.changed.values()), lab.holders()) == (2, {0}, before)


@on(*BOTH)
def test_a_vip_deleted_in_the_cloud_does_not_block_a_failover_and_is_restored_later(cluster, lab):
    cluster.vips.append({"name": "lost", "address": DELETED, "prefix": 24})
    cluster.run("playbooks/vips.yml")
    first, began = lab.holders()[VIP], time.time()
    second = other(first)
    lab.network().delete_private_ip(cluster.ids()[DELETED])

    cluster.control.nemesis("kill", first)
    wait_until("a takeover", lambda: ask("client", VIP) == second)
    cluster.control.nemesis("start", first)
    wait_until("a standby", lambda: cluster.status(first).get("would_take_over"), 120)
    assert set(operations(cluster, second, began)) == {("claim", "success")}
    assert wait_until("the history", lambda: events(cluster, second), 90) == ["missing"]

    move = cluster.play("playbooks/move.yml")
    assert (lab.holders()[VIP], move.returncode != 0) == (first, True), move.failure
    assert f"cannot serve all clients of {DELETED}" in move.output

    began = time.time()
    assert "All is well" in cluster.run("site.yml").output
    assert ask("client", DELETED) == first
    assert operations(cluster, first, began) == []
    wait_until("the history", lambda: events(cluster, first)[-1:] == ["restored"], 90)

    lab.network().private_ip_vnic_detach(cluster.ids()[VIP])
    wait_until("the audit to take the VIP back", lambda: events(cluster, first, VIP) == ["taken", "restored"], 90)
    wait_until("an answer", lambda: ask("client", VIP) == first)


@on(KEEPALIVED)
def test_renaming_a_vip_group_and_changing_its_vrrp_id_during_an_agent_upgrade_loses_no_packet(cluster, traffic):
    # With this profile, a new VRRP instance takes longest to elect a master.
    slow = extra(cloudvip_profile="tolerant")
    vips = [{"name": "app", "address": VIP, "prefix": 24, "group": "edge"}]
    cluster.run("site.yml", *slow)
    for node in cluster.nodes:
        cluster.sh(node, "printf x >>/usr/lib/cloudvip/cloudvip.zip")

    cluster.run("site.yml", *slow, *extra(cloudvip_vips=vips, cloudvip_virtual_router_ids={"edge": 200}))

    cluster.wait_until_well()
    assert traffic.lost() == {}


@on(PACEMAKER)
def test_07_fifty_vips_move_through_a_throttled_api(cluster, lab):
    cluster.vips.extend({"name": f"v{n}", "address": f"10.10.1.{n}", "prefix": 24} for n in range(130, 179))
    cluster.run("site.yml")
    cluster.begin()
    cluster.fault("status", service="api", method="PUT", status=429, probability=0.4)

    new = engines.move_with_one_start(cluster, 20)

    assert list(lab.holders().values()) == [new] * 50
    assert len(engines.claims_of(cluster, new, cluster.since)) < 4 * 50
    cluster.heal()
    cluster.wait_until_well()
