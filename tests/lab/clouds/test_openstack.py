# SPDX-License-Identifier: GPL-3.0-or-later
"""A pair in OpenStack, first with fencing through Nova's API and then without."""

from tests.lab.clouds.story import FENCED_OPENSTACK, OPENSTACK, OPENSTACK_KEEPALIVED, Project
from tests.lab.services.story import SLOW_POWER_OFF, split
from tests.lab.support.canary import traces, watching
from tests.lab.support.drills import assert_drill_passes, move_without_a_gap
from tests.lab.support.inventories import extra
from tests.lab.support.ports import assert_only_the_named_port_is_served, fetch, start_servers
from tests.lab.support.recipe import builds, on, soak
from tests.lab.support.traffic import ask, without_loss

CREDENTIAL, WEB, MORE = "/etc/cloudvip/fencing.json", "10.30.1.50", "10.30.1.52"
# The lab's secret is a common word, so the tests look for it together with its key.
POWER_SECRET = '"secret": "power"'


def play_without_showing_the_secret(cluster, playbook="site.yml", **variables):
    with watching(cluster.nodes, POWER_SECRET):
        play = cluster.play(playbook, "--diff", "-vvv", *extra(**variables))
    assert '"secret": ' not in play.output
    assert [trace for node in cluster.nodes for trace in traces(cluster, node, POWER_SECRET)] == []
    return play


@builds(FENCED_OPENSTACK)
def test_only_root_on_the_nodes_sees_the_fencing_credential(cluster):
    play = play_without_showing_the_secret(cluster)

    assert play.returncode == 0, play.failure
    assert POWER_SECRET in cluster.sh("n1", f"cat {CREDENTIAL}")
    assert cluster.sh("n1", f"stat --format='%a %U' {CREDENTIAL}") == "600 root\n"


@on(FENCED_OPENSTACK, soak(OPENSTACK_KEEPALIVED))
def test_an_idle_run_changes_nothing(cluster):
    before = Project().revisions()

    play = play_without_showing_the_secret(cluster)

    assert (play.returncode, play.changed, Project().revisions()) == (0, {"n1": 0, "n2": 0}, before), play.failure


@on(FENCED_OPENSTACK)
def test_a_split_fences_only_the_standby(cluster):
    split(cluster, SLOW_POWER_OFF)


@on(soak(FENCED_OPENSTACK))
def test_wrong_fencing_credentials_are_refused_and_a_bug_report_shows_no_secret(cluster, tmp_path):
    report = tmp_path / "report.txt"
    play_without_showing_the_secret(cluster, "playbooks/report.yml", report_file=str(report))
    assert ("Node n1: doctor" in report.read_text(), POWER_SECRET in report.read_text()) == (True, False)

    # The first cloud does not exist, and the second may not stop servers.
    for cloud in ("power2", "limited"):
        play = play_without_showing_the_secret(cluster, cloudvip_fencing_cloud=cloud)
        assert play.returncode != 0
    assert POWER_SECRET in cluster.sh("n1", f"cat {CREDENTIAL}")


@builds(OPENSTACK)
def test_disabling_fencing_deletes_its_credential_from_the_nodes(cluster):
    play = play_without_showing_the_secret(cluster)

    assert play.returncode == 0, play.failure
    assert not cluster.succeeds("n1", f"test -e {CREDENTIAL}")


@on(OPENSTACK, soak(OPENSTACK_KEEPALIVED))
def test_the_vips_and_their_open_tcp_port_are_served_after_a_power_cut_of_the_holder(cluster, lab):
    old, new = cluster.holder, cluster.standby
    start_servers(cluster)
    assert_only_the_named_port_is_served("office", WEB, old)
    assert fetch("neighbour", WEB) is None

    assert_drill_passes(lab.drill("kill"))

    assert_only_the_named_port_is_served("office", WEB, new)


@on(OPENSTACK, soak(OPENSTACK_KEEPALIVED))
def test_a_vip_is_added_a_move_has_no_gap_and_teardown_leaves_nothing(cluster):
    project = Project()
    cluster.vips.append({"name": "mail", "address": MORE, "prefix": 24, "public_ip": True})
    with without_loss(cluster):
        added = cluster.run("site.yml")
    (public,) = project.network.ips(fixed_ip_address=MORE)
    assert f"VIP mail {MORE} has the new public address {public.floating_ip_address}" in added.output
    assert ask("neighbour", MORE) == cluster.holder

    old = cluster.holder
    move_without_a_gap(cluster)
    # The address would otherwise stop lingering by itself before the teardown ends.
    cluster.sh(old, f"ip address change {MORE}/32 dev lo scope host valid_lft 600 preferred_lft 0")
    cluster.tear_down()

    assert [node for node in cluster.nodes if f" {MORE}/" in cluster.sh(node, "ip address")] == []
    assert [port.name for port in project.network.ports() if not port.device_id or port.allowed_address_pairs] == []
    assert [group.name for group in project.network.security_groups() if group.name.startswith("cloudvip")] == []
