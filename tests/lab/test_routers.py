# SPDX-License-Identifier: GPL-3.0-or-later
"""Routers for customers, two and three, with each engine. Each test leaves the cluster well."""

import contextlib
import random

import pytest

from lab.probe import Probe, plan_targets
from tests.lab.conftest import Asker, wait_until
from tests.lab.interruptions import KILLED, killing
from tests.lab.inventories import as_host, extra
from tests.lab.moves import slow_cloud
from tests.lab.routers import ADDRESSES, OURS, Routers, with_the_vendor

ALL = [(2, "keepalived"), (3, "pacemaker"), (2, "pacemaker"), (3, "keepalived")]


@pytest.fixture(scope="module")
def routers(lab, request, tmp_path_factory):
    built = Routers(lab, tmp_path_factory.mktemp("routers"), *request.param)
    lab.down()
    lab.run("up", "--topology", "customers", "--nodes", str(len(built.nodes)))
    built.run("site.yml")
    yield built
    lab.down()


def on(*clusters):
    # CI plays the first one.
    params = [pytest.param(each, marks=() if each == ALL[0] else pytest.mark.thorough) for each in clusters]
    return pytest.mark.parametrize("routers", params, ids=lambda each: f"{each[0]}-{each[1]}", indirect=True)


@on(*ALL)
def test_connections_survive_a_planned_move_and_two_power_cuts_and_customers_stay_apart(routers, tell):
    assert routers.reached() == with_the_vendor("customer1", "customer2", "customer3")

    with routers.held(1000) as connections:
        routers.wait_until_known(1000)
        with slow_cloud(routers.lab):
            routers.lab.sh(routers.holder, "cloudvip move")
            seen = [connections.survival()]
        for _ in range(2):
            routers.wait_until_known(1000)
            old = routers.cut_the_power()
            seen.append(connections.survival())
            assert routers.reached() == with_the_vendor("customer1", "customer2", "customer3")
            routers.lab.control.nemesis("start", old)
        routers.wait_until_known(1000)

    assert [each.survived for each in seen] == [1000] * 3, [str(each) for each in seen]
    tell(routers.lab.sh(routers.holder, "journalctl --boot --output=cat --grep 'router: committed'"))


@on(ALL[0])
def test_a_run_that_is_killed_at_a_few_steps_costs_no_packet_and_the_next_one_finishes(routers, tmp_path):
    """test_interruptions.py tries every step of every kind of change."""
    draw, vips = random.Random(1), routers.settings["cloudvip_vips"]
    targets = plan_targets(routers.lab.control.status())

    with Probe(targets) as probe:
        for state, steps in (("present", (1, 2)), ("absent", (0, 1))):
            change = extra(cloudvip_vips=[*vips, {"name": "new", "address": "172.20.136.141/28", "state": state}])
            with killing(tmp_path / state, spared=draw.choice(steps)):
                killed = routers.play("playbooks/vips.yml", *change)
            assert killed.returncode == KILLED, killed.story
            assert routers.reached() == with_the_vendor("customer1", "customer2", "customer3")
        routers.run("playbooks/vips.yml", *change)

    assert {probe.measure(target).lost for target in targets} == {0}
    assert "172.20.136.141" not in routers.lab.holders()


@on(ALL[0])
def test_a_few_things_that_somebody_undoes_are_repaired_or_reported(routers):
    picks = ("--count", "6", "--seed", "1", "--only", "unit cloudvip-|setting|: route |rule \\w+:")

    said = routers.lab.run("sweep", "--play", f"-i {routers.inventory}", *picks).stdout

    assert said.splitlines()[-1].startswith("6 things"), said


@pytest.mark.thorough
@on(*ALL[:2])
def test_connections_that_are_opened_during_a_planned_move_survive_it(routers):
    routers.wait_until_known(0)
    old = routers.holder

    with slow_cloud(routers.lab), contextlib.ExitStack() as stack:
        routers.lab.sh(old, "cloudvip move --wait 0", check=False)
        opened = []
        while (routers.holder in (old, None) or len(opened) < 3) and len(opened) < 200:
            opened.append(stack.enter_context(routers.held(5)))
        opened += [stack.enter_context(routers.held(5)) for _ in range(10)]

        assert [str(lost) for each in opened[-30:] if (lost := each.survival()).survived < 5] == []


@pytest.mark.thorough
@on(*ALL[:2])
def test_a_customer_comes_and_goes_and_the_others_lose_nothing(routers):
    routers.wait_until_known(0)
    customer2 = routers.networks.pop()

    with routers.held(200) as connections, Probe(plan_targets(routers.lab.control.status())) as probe:
        routers.run("playbooks/vips.yml")
        without = routers.reached()
        routers.networks.append(customer2)
        routers.run("playbooks/vips.yml")
        again = routers.run("site.yml")

        assert connections.survival().survived == 200
    assert [measured.lost for measured in map(probe.measure, probe.targets)] == [0] * len(probe.targets)
    assert without == with_the_vendor("customer1", "customer3")
    assert routers.reached() == with_the_vendor("customer1", "customer2", "customer3")
    assert set(again.changed.values()) == {0}


@pytest.mark.thorough
@on(ALL[0])
def test_both_drills_count_the_connections_that_survive(routers, tmp_path):
    routers.wait_until_known(0)
    hosts = [option for client in ("vendor", "customer1") for option in as_host(client, tmp_path)]
    drill = {"drill_prober": "vendor", "drill_server": "customer1", "drill_flows": [ADDRESSES["customer1"]]}

    play = routers.run(
        "playbooks/drill.yml", *hosts, *extra(**drill, drill_connections=100, drill_report=f"{tmp_path}/d")
    )
    report = routers.lab.drill("kill", "--connections", "100")

    assert "100 of 100 TCP connections survived" in " ".join(play.output.split())
    assert "100 of 100 TCP connections survived" in (tmp_path / "d").read_text()
    assert report["connections"]["survived"] == 100


@pytest.mark.thorough
@on(ALL[0])
def test_a_network_that_would_cut_the_nodes_off_is_refused(routers):
    routers.networks.append({"name": "greedy", "destination": "198.18.0.0/15"})
    play = routers.play("playbooks/vips.yml")
    routers.networks.pop()

    assert set(play.changed.values()) == {0}
    assert "which is where this run's SSH comes from" in play.output
    assert "which is the cloud's service " in play.output


@pytest.mark.thorough
@on(ALL[0])
def test_what_somebody_removes_comes_back_and_doctor_sees_it_if_not(routers):
    lab, holder = routers.lab, routers.holder
    sabotage = "nft delete table inet cloudvip; ip route delete 172.16.3.0/24"
    everything = with_the_vendor("customer1", "customer2", "customer3")

    lab.sh(holder, f"{sabotage}; sysctl -w net.ipv4.ip_forward=0; firewall-cmd --reload")
    wait_until("the repair", lambda: routers.reached() == everything)
    lab.sh(holder, f"systemctl stop cloudvip-health cloudvip-router cloudvip-sync; {sabotage}")
    said, unprotected = lab.sh(holder, "cloudvip doctor", check=False), routers.reached()
    lab.sh(holder, "systemctl start cloudvip-health cloudvip-router cloudvip-sync")

    assert "the table inet cloudvip of nftables is not as the configuration says" in said
    assert "customer3 has no route 172.16.3.0/24 via 10.0.0.33 dev ens6" in said
    assert unprotected == set()
    assert routers.reached() == everything


@pytest.mark.thorough
@on(ALL[0])
def test_a_customer_does_not_reach_conntrackd_on_any_node(routers):
    standby = next(node for node in routers.nodes if node != routers.holder)
    address = {"vr1": "172.20.136.131", "vr2": "172.20.136.132"}

    def dropped():
        rules = routers.lab.sh(routers.holder, "nft list table inet cloudvip | grep 'dport 3780.*drop'")
        return [int(rule.split("packets ")[1].split()[0]) for rule in rules.splitlines()]

    before = dropped()
    with contextlib.closing(Asker("customer1")) as asker:
        for node in (routers.holder, standby):
            asker.ask(address[node], port=3782)

    assert [now - then for now, then in zip(dropped(), before, strict=True)] == [1, 1]


@pytest.mark.thorough
@on(ALL[0])
def test_a_dead_conntrackd_delays_no_claim_and_the_new_holder_stops_waiting_for_connections(routers):
    lab = routers.lab
    standby = next(node for node in routers.nodes if node != routers.holder)
    with routers.held(100) as connections:
        routers.wait_until_known(100)
        lab.sh(standby, "systemctl stop 'cloudvip-conntrackd@*'")
        wait_until("a warning", lambda: "does not answer" in routers.status(standby)["connections"]["problem"])
        assert routers.status(standby)["would_take_over"]
        assert 'cloudvip_connections_synchronized{vip_cluster="vrouters"} 0' in lab.sh(standby, "cloudvip metrics")
        lab.sh(routers.holder, "cloudvip move --force")

        wait_until("the end of the wait", lambda: "ct state new" not in lab.sh(standby, "nft list table inet cloudvip"))
        assert connections.survival(3).survived == 0
    routers.run("site.yml")


@pytest.mark.thorough
@on(ALL[1])
def test_a_former_holder_forgets_what_it_has_routed_but_not_its_own_connections(routers):
    lab, old = routers.lab, routers.holder
    with routers.held(100) as connections:
        routers.wait_until_known(100)
        lab.sh(old, "cloudvip move")
        wait_until("the purge", lambda: "dst=172.16.1.10" not in lab.sh(old, "cat /proc/net/nf_conntrack"), 90)

        assert "dport=5405" in lab.sh(old, "cat /proc/net/nf_conntrack")
        routers.wait_until_known(100)
        started = routers.cut_the_power()
        assert connections.survival().survived == 100
    lab.control.nemesis("start", started)
    routers.wait_until_known(0)


@pytest.mark.thorough
@on(*ALL)
def test_without_the_setting_connections_die(routers):
    routers.settings["cloudvip_sync_connections"] = False
    routers.run("site.yml")
    assert [routers.lab.sh(node, "pgrep conntrackd", check=False) for node in routers.nodes] == [""] * len(
        routers.nodes
    )

    with routers.held(1000) as connections:
        old = routers.cut_the_power()

        assert connections.survival(10).survived == 0
    routers.lab.control.nemesis("start", old)


@pytest.mark.thorough
@on(*ALL[:2])
def test_teardown_leaves_nothing(routers):
    routers.settings["cloudvip_sync_connections"] = True
    routers.run("site.yml")

    routers.run("playbooks/teardown.yml", *extra(cloudvip_teardown="vrouters"))

    files = "find /etc /run /usr/sbin /var/lib -iname '*cloudvip*' -not -iname '*-lab*' -not -path '/run/systemd/*'"
    assert [routers.lab.sh(node, f"{OURS}; {files}", check=False) for node in routers.nodes] == [""] * len(
        routers.nodes
    )
    assert routers.lab.holders() == {}
