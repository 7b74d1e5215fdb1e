# SPDX-License-Identifier: GPL-3.0-or-later
"""Generated fault histories: the steps for a seed, the nodes that must serve, and when clients count as served."""

from contextlib import nullcontext
from typing import get_args
from unittest.mock import MagicMock

import pytest

from lab.campaign import oracle, player
from lab.campaign.history import history
from lab.campaign.model import LOST_LINKS, MENDS, Action, Defect, EngineName, Model, Step
from lab.campaign.pair import Pair
from lab.control import LabError
from lab.probe import NS_PER_S, Measurement
from tests.unit.lab.test_campaign import TARGET, VIP, World, packets


def steps(seed, numbers, engine="keepalived", cloud=True):
    return {n: step for episode in history(seed, numbers, engine, cloud=cloud) for n, step in episode.items()}


def after(engine, text):
    model = Model(engine)
    for action, _, node in (each.rpartition(" ") for each in text.split(", ")):
        model.apply(Step(action, int(node)))
    return model


def test_a_range_of_steps_of_a_seeded_fault_history_matches_the_full_history_and_ends_with_a_repair():
    whole, part = steps(7, range(1, 151)), steps(7, range(42, 60))
    assert list(whole) == list(range(1, 151))
    assert whole != steps(8, range(1, 151))
    assert part.pop(59) == whole[min(part) - 1] == Step("repair")
    assert 42 in part
    assert part.items() <= whole.items()


@pytest.mark.parametrize(
    ("engine", "cloud", "unused"),
    [
        ("keepalived", True, {"stop engine", "cut uplink"}),
        (
            "pacemaker",
            False,
            {"break cloud", "mend cloud", "deny claims", "change router ID", "kill move --stand-aside"},
        ),
    ],
)
def test_histories_draw_every_action_that_applies_to_the_engine_and_the_cloud(engine, cloud, unused):
    drawn = {step.action for step in steps(1, range(1, 1001), engine, cloud).values()}
    # "end polling" is never drawn, because only a repair step ends the polling.
    assert drawn == {*get_args(Action)} - unused - {*map(MENDS.get, unused)} - {"end polling"}


@pytest.mark.parametrize(("cloud", "fault"), [(True, "deny claims"), (False, "cut uplink")])
def test_the_first_129_steps_check_the_clusters_status_with_and_without_each_hidden_standby_fault(cloud, fault):
    for seed in range(20):
        text = ", ".join(map(str, steps(seed, range(1, 130), cloud=cloud).values()))
        assert all(f"{each}, verdict, {MENDS[each]}, verdict" in text for each in ("break files", fault))


@pytest.mark.parametrize(("verdict", "cut"), [("All is well: yes", True), ("All is well, but", False), ("No", False)])
def test_a_campaign_cuts_the_holders_power_and_requires_a_failover_if_status_said_all_is_well(
    monkeypatch, tmp_path, verdict, cut
):
    pair = MagicMock(engine_name="keepalived", vips=[], holder=lambda: "n1", verdict=lambda: verdict)
    for name in ("Probe", "Player._wait_until_well", "save_evidence"):
        monkeypatch.setattr(f"lab.campaign.player.{name}", MagicMock())
    outage = {"kill": ["down"]}
    monkeypatch.setattr(oracle, "wait_for_service", lambda *_: (0, outage.get(pair.perform.call_args[0][0].action, [])))

    broken, asked = player.Player(pair, tmp_path).play([{1: Step("break files", 0), 2: Step("verdict", 1)}])

    assert (broken.node, asked.node, asked.power_cut, bool(asked.problems)) == ("n2", "n1", cut, cut)


@pytest.mark.parametrize(("cloud", "unused"), [(True, set()), (False, {"an old failed claim"})])
def test_the_first_31_steps_require_a_failover_despite_each_harmless_defect_of_the_standby(cloud, unused):
    for seed in range(100):
        planted = {
            step.defect for step in steps(seed, range(1, 32), cloud=cloud).values() if step.action == "fail over"
        }
        assert planted == {*get_args(Defect)} - unused, seed


@pytest.mark.parametrize("holder", ["n1", "n2"])
@pytest.mark.parametrize(("cut", "mend"), [("cut uplink", "mend uplink"), ("linkdown", "revive")])
@pytest.mark.parametrize("outage", [[], ["down"]])
def test_a_campaign_plants_a_defect_before_it_breaks_the_holders_link_and_repairs_both_only_after_a_failover(
    monkeypatch, tmp_path, holder, cut, mend, outage
):
    done, (standby,) = [], {"n1", "n2"} - {holder}
    pair = MagicMock(engine_name="keepalived", vips=[], holder=lambda: holder, link_fault=cut)
    pair.plant = lambda defect, node: done.append(f"plant {defect} {node}")
    pair.remove = lambda defect, node: done.append(f"remove {defect} {node}")
    pair.perform = lambda step, node: done.append(f"{step} {node}")
    for name in ("Probe", "Player._wait_until_well", "save_evidence"):
        monkeypatch.setattr(f"lab.campaign.player.{name}", MagicMock())
    monkeypatch.setattr(oracle, "wait_for_service", lambda *_: done.append("judge") or (0, outage))

    (result,) = player.Player(pair, tmp_path).play([{1: Step("fail over", defect="a full /run")}])

    repairs = [] if outage else [f"remove a full /run {standby}", f"{mend} {holder}", "judge"]
    assert done == [f"plant a full /run {standby}", f"{cut} {holder}", "judge", *repairs]
    assert result.problems == outage
    assert str(result).startswith(f"1 fail over despite a full /run ({standby})")


def test_the_first_34_steps_let_a_link_go_and_return_on_both_nodes_and_beside_a_stale_node():
    for seed in range(100):
        assert {step.action for step in steps(seed, range(1, 35)).values()} >= {*LOST_LINKS}, seed


@pytest.mark.parametrize(
    ("lost", "hosts", "is_disturbed"), [(0, ("n1",), False), (1, ("n1",), True), (0, ("n1", "n2"), True), (0, (), True)]
)
def test_a_vip_beside_a_lost_link_must_lose_no_packet_and_stay_on_its_node(lost, hosts, is_disturbed):
    measured = {TARGET: Measurement(100, lost, 0, (), hosts, (), 50.0)}

    assert any(oracle.disturbed(measured, "n1")) is is_disturbed


@pytest.mark.parametrize("fails", [True, False])
def test_an_old_failure_is_caused_by_a_real_move_and_its_cause_is_always_repaired(monkeypatch, fails):
    control, scripts = MagicMock(), []

    def run(node, script):
        scripts.append((node, script))
        return f'{{"has_failed_before": {str(fails).lower()}}}'

    monkeypatch.setattr("lab.campaign.pair._sh", run)
    monkeypatch.setattr("lab.campaign.pair._WAIT_SECONDS", 0.1)
    monkeypatch.setattr("lab.campaign.pair.attempt", lambda *_: "n1")
    monkeypatch.setattr(Pair, "holder", lambda _: "n1")

    with nullcontext() if fails else pytest.raises(LabError, match="nothing has failed on n2"):
        Pair(control, "keepalived", "oci").plant("an old failed claim", "n2")

    assert [node for node, script in scripts if "cloudvip move" in script] == ["n1"]
    assert control.add_fault.call_args[0][0]["node"] == "n2"
    assert [call[0] for call in control.method_calls] == ["clear_faults", "add_fault", "clear_faults"]


@pytest.mark.parametrize("engine", get_args(EngineName))
def test_most_random_fault_steps_leave_a_node_able_to_serve_and_a_repair_step_undoes_all_faults(engine):
    model, required = Model(engine), 0
    for step in steps(1, range(1, 1001), engine).values():
        for each in [*model.repairs(), step] if step.action == "repair" else [step]:
            model.apply(each)
        assert step.action != "repair" or model == Model(engine)
        required += bool(model.servers())
    assert required > 750


@pytest.mark.parametrize(
    ("text", "keepalived", "pacemaker"),
    [
        ("stop proxy 0", [1], [1]),
        ("stop proxy 0, break service 1", [], []),
        ("stop proxy 0, kill 0, revive 0, kill 1", [0], [0]),
        ("break files 0, kill 0, revive 0, deny claims 1", [], []),
        ("cut uplink 0, cut uplink 1, kill 1, revive 1", [1], [1]),
        ("kill 0, kill 1, revive 1", [1], []),
        ("maintenance on 1, kill 0", [], []),
        ("maintenance on 1, kill 0, kill 1, revive 1, maintenance off --force 1", [1], [1]),
        ("partition 0", [0, 1], [0, 1]),
        ("partition 0, kill 1", [], []),
        ("partition 0, reconnect 0, kill 1", [0], [0]),
        ("freeze 0, kill 1, revive 0", [], []),
        ("kill 0, add VIP 1, revive 0", [1], [1]),
        ("kill 0, add VIP 1, revive 0, stop proxy 1", [0], [0]),
    ],
)
def test_the_model_derives_from_the_past_steps_which_nodes_must_be_able_to_serve(text, keepalived, pacemaker):
    assert (after("keepalived", text).servers(), after("pacemaker", text).servers()) == (keepalived, pacemaker)


@pytest.mark.parametrize(("fault", "servers"), [({"effect": "drop"}, []), ({"effect": "drop", "count": 2}, [0, 1])])
def test_only_a_permanent_cloud_fault_excuses_the_nodes_from_serving(fault, servers):
    assert Model("keepalived", cloud_fault=fault).servers() == servers


@pytest.mark.parametrize(("more", "owed"), [("", ["old", "new"]), (", kill 1", ["old"])])
def test_a_node_with_an_outdated_configuration_must_serve_only_the_vips_that_it_knows(more, owed):
    assert oracle.owed_vips(after("keepalived", f"kill 0, add VIP 1, revive 0{more}"), ["old", "new"]) == owed


@pytest.mark.parametrize(
    ("samples", "problems"),
    [
        (packets("vr1"), []),
        ([], [f"{VIP} does not answer c1"]),
        (packets("vr1") + packets(None), [f"{VIP} does not answer c1"]),
        (packets("vr2"), ["clients reach vr2, where the proxy or the service is down"]),
        (packets("vr3"), ["clients reach vr3, which is out of date"]),
    ],
)
def test_a_probe_reply_counts_as_service_only_from_an_up_to_date_node_that_runs_the_application(samples, problems):
    assert list(oracle.unserved({TARGET: samples}, lambda node: node != "vr2", ["vr3"])) == problems


@pytest.mark.parametrize(
    ("action", "begin", "end", "passes"),
    [("kill", 0, 61, True), ("kill", 0, 64, False), ("stop proxy", 0, 71, True), ("revive", 4, 64, False)],
)
def test_a_campaign_step_tolerates_an_outage_for_the_failure_detection_time_plus_one_minute(action, begin, end, passes):
    clock = World(now_ns=0)

    def look():
        return ["down"] if begin <= clock.now() / NS_PER_S <= end else []

    assert oracle.wait_for_service(Step(action), 0, look, clock) == ((end, []) if passes else (62.5, ["down"]))


@pytest.mark.parametrize(
    ("action", "seconds_since_crash", "limit"), [("break service", 2, 132), ("break service", 30, 72), ("kill", 2, 62)]
)
def test_a_service_that_breaks_right_after_a_crash_also_gets_its_start_period(action, seconds_since_crash, limit):
    result = oracle.wait_for_service(
        Step(action), 0, lambda: ["down"], World(now_ns=0), -seconds_since_crash * NS_PER_S
    )

    assert result == (limit + 0.5, ["down"])


@pytest.mark.parametrize("engine", ["keepalived", "pacemaker"])
def test_a_campaign_of_25_steps_asks_for_the_verdict_of_a_healthy_cluster_at_least_twice(engine):
    for seed in range(100):
        healthy = 0
        for episode in history(seed, range(1, 26), engine, cloud=True):
            model = Model(engine)
            for step in list(episode.values())[:-1]:
                healthy += step.action == "verdict" and model == Model(engine)
                model.apply(step)

        assert healthy >= 2, seed
