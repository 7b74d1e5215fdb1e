# SPDX-License-Identifier: GPL-3.0-or-later
"""Three routers keep customers apart, and keep their connections alive."""

import contextlib

import pytest

from tests.lab.conftest import Asker, wait_until
from tests.lab.inventories import as_host, extra
from tests.lab.leaks import watched
from tests.lab.moves import slow_cloud
from tests.lab.routers import ADDRESSES, DROP, EVERYTHING, OURS, UNDROP

NOTICED = "journalctl --quiet --since -20s --identifier cloudvip --grep 'cannot serve all'"
with_keepalived = pytest.mark.parametrize("engine", ["keepalived"])
# Unit tests, some with a real kernel, and test_release.py guard the logic of these.
variant = pytest.mark.rotate(pool="variants")


@with_keepalived
def test_a_few_things_that_somebody_undoes_are_repaired_or_reported(three):
    picks = ("--count", "6", "--seed", "1", "--only", "unit cloudvip-|setting|: route |rule \\w+:")

    said = three.lab.run("sweep", "--play", f"-i {three.inventory}", *picks).stdout

    assert said.splitlines()[-1].startswith("6 things"), said


@pytest.mark.thorough
@with_keepalived
def test_the_holder_repairs_its_rules_and_without_its_services_it_fails_closed(three):
    holder, services = three.holder, "cloudvip-health cloudvip-router cloudvip-sync"
    damage = "nft delete table inet cloudvip; ip route delete 172.16.3.0/24"

    three.lab.sh(holder, f"{damage}; sysctl -w net.ipv4.ip_forward=0; firewall-cmd --reload")
    wait_until("the repair", lambda: three.reached() == EVERYTHING)
    three.lab.sh(holder, "sysctl -w net.ipv4.conf.ens6.forwarding=0")
    wait_until("forwarding on the one interface", lambda: three.reached() == EVERYTHING, 8)
    with three.damaged(holder, f"systemctl stop {services}; {damage}", f"systemctl start {services}"):
        said = three.command(holder, "cloudvip doctor")[1]
        assert three.reached() == set()

    assert "the table inet cloudvip of nftables" in said
    assert "customer3 has no route 172.16.3.0/24" in said
    assert three.reached() == EVERYTHING


@pytest.mark.thorough
@with_keepalived
def test_a_network_that_would_cut_the_nodes_off_is_refused(three):
    three.networks.append({"name": "greedy", "destination": "198.18.0.0/15"})

    play = three.play("playbooks/vips.yml")

    assert set(play.changed.values()) == {0}
    assert "which is where this run's SSH comes from" in play.output
    assert "which is the cloud's service " in play.output


@pytest.mark.thorough
@with_keepalived
def test_a_customer_does_not_reach_conntrackd_on_any_node(three):
    def dropped():
        rules = three.lab.sh(three.holder, "nft list table inet cloudvip | grep 'dport 3780.*drop'")
        return [int(rule.split("packets ")[1].split()[0]) for rule in rules.splitlines()]

    before = dropped()
    with contextlib.closing(Asker("customer1")) as asker:
        for node in (three.holder, three.standby):
            asker.ask(f"172.20.136.13{node[-1]}", port=3782)

    assert [now - then for now, then in zip(dropped(), before, strict=True)] == [1, 1]


@pytest.mark.thorough
@variant
@with_keepalived
def test_both_drills_count_the_connections_that_survive(three, tmp_path):
    hosts = [option for client in ("vendor", "customer1") for option in as_host(client, tmp_path)]
    drill = {"drill_prober": "vendor", "drill_server": "customer1", "drill_flows": [ADDRESSES["customer1"]]}

    three.run("playbooks/drill.yml", *hosts, *extra(**drill, drill_connections=100, drill_report=f"{tmp_path}/report"))

    assert "100 of 100 TCP connections survived" in (tmp_path / "report").read_text()
    assert three.lab.drill("kill", "--connections", "100")["connections"]["survived"] == 100


@pytest.mark.parametrize("engine", ["keepalived", pytest.param("pacemaker", marks=pytest.mark.thorough)])
def test_connections_survive_a_move_and_a_failover_past_a_sick_standby_and_customers_stay_apart(three):
    with three.held(1000) as connections:
        three.wait_until_known(1000)
        with slow_cloud(three.lab):
            three.lab.sh(three.holder, "cloudvip move")
            assert connections.survival().survived == 1000

        three.wait_until_known(1000)
        # With equal health, both engines would choose the first standby.
        with three.damaged(three.standby, DROP, UNDROP) as sick:
            wait_until("its health service to notice", lambda: three.lab.sh(sick, NOTICED, check=False))
            assert three.reached() == EVERYTHING
            dead = three.cut_the_power()
            assert three.holder != sick
        assert connections.survival().survived == 1000
        assert three.reached() == EVERYTHING
        three.lab.control.nemesis("start", dead)
        three.wait_until_known(1000)


@pytest.mark.thorough
@variant
@pytest.mark.rotate("engine")
def test_without_conntrackd_on_the_standbys_only_a_forced_move_happens_and_it_ends_the_connections(three):
    three.spoil()
    lab, holder = three.lab, three.holder
    with three.held(50) as connections:
        for node in three.standbys:
            lab.sh(node, "systemctl stop 'cloudvip-conntrackd@*'")
            wait_until("a warning", lambda n=node: "does not answer" in three.status(n)["connections"]["problem"])
        assert three.status(node)["would_take_over"]
        assert 'cloudvip_connections_synchronized{vip_cluster="vrouters"} 0' in lab.sh(node, "cloudvip metrics")

        assert "move_force=true" in three.play("playbooks/move.yml", *extra(move_group="main")).output
        assert "--force" in three.command(holder, "cloudvip move main")[1]
        assert "would lose its connections" in three.verdict()
        assert three.holder == holder

        lab.sh(holder, "cloudvip move --force")
        new = three.wait_for_move(holder)
        wait_until("the end of the wait", lambda: "ct state new" not in lab.sh(new, "nft list table inet cloudvip"))
        assert connections.survival(3).survived == 0


@pytest.mark.thorough
@variant
@pytest.mark.rotate("engine")
def test_a_teardown_leaks_no_packet_and_leaves_nothing(three):
    three.spoil()
    files = "find /etc /run /usr/sbin /var/lib -iname '*cloudvip*' -not -iname '*-lab*' -not -path '/run/systemd/*'"

    with watched() as leaks:
        three.run("playbooks/teardown.yml", *extra(cloudvip_teardown="vrouters"))

    assert (leaks.between_customers, leaks.untranslated) == (0, 0)
    for node in three.nodes:
        assert three.lab.sh(node, f"{OURS}; {files}", check=False) == ""
        assert three.lab.sh(node, "sysctl -n net.ipv4.conf.ens5.forwarding") == "0\n"
    assert three.lab.holders() == {}
