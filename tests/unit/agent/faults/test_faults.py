"""One broken part costs only itself, with each engine. properties.py has the promises."""

import math

import pytest

from tests.unit.agent.faults import cases
from tests.unit.agent.faults.cases import EARLIER, LONG, START, Case, Fault, draw, vip
from tests.unit.agent.faults.keepalived import Keepalived
from tests.unit.agent.faults.pacemaker import Pacemaker
from tests.unit.agent.faults.properties import REMEMBERED, check, play, seconds_lost
from tests.unit.agent.supervision.examples import drawn

ALL, ROUTED = ("n1", "n2", "n3"), (vip(0), vip(1), vip(2))
POD2, LATER, END = vip(2).address, START + LONG, START + 2 * LONG
POWER_CUT = Fault(cases.DEAD, ("n1",), LATER, END)
NAMED = {
    "a-pod-is-detached-everywhere": (Fault(cases.MISSING, ALL, START, END, "eth2"), POWER_CUT),
    "the-cloud-refuses-one-vip": (Fault(cases.REFUSED, ALL, START, END, POD2, 404), POWER_CUT),
    "a-check-fails-in-an-outage": (
        Fault(cases.API_DOWN, ALL, START, END),
        Fault(cases.CHECK, ("n1",), LATER - 20, LATER),
    ),
    "the-holder-reboots-in-an-outage": (
        Fault(cases.API_HANGS, ALL, START, END),
        Fault(cases.DEAD, ("n1",), LATER - 20, LATER),
    ),
    "each-node-lacks-another-interface": (
        Fault(cases.MISSING, ("n1",), START, LATER, "eth1"),
        Fault(cases.MISSING, ("n2", "n3"), START, LATER, "eth2"),
    ),
    "the-only-usable-node-loses-a-link": (
        Fault(cases.CHECK, ("n2", "n3"), START, END),
        Fault(cases.NO_CARRIER, ("n1",), LATER, END, "eth1"),
    ),
    "the-survivors-vnics-are-full": (Fault(cases.REFUSED, ("n2", "n3"), START, END, POD2, 400), POWER_CUT),
    "no-node-can-add-an-address": (Fault(cases.NO_ADDRESS, ALL, START, END, POD2), POWER_CUT),
}


def defect(kind, nodes=("n2",), *details):
    return Fault(kind, nodes, EARLIER, math.inf, *details)


def broken_pair(vips, *defects, served=()):
    """Return a pair whose holder loses the link eth1."""
    return Case(ALL[:2], vips, (Fault(cases.NO_CARRIER, ("n1",), START, LATER, "eth1"),), served, defects=defects)


def refused_standbys(for_a_while, for_good):
    """Return three nodes whose holder dies while the cloud refuses the others."""
    refusals = ((for_a_while, LATER - 80), (for_good, END))
    faults = (Fault(cases.REFUSED, (node,), START, until, vip(1).address, 400) for node, until in refusals)
    return Case(ALL, ONE, (*faults, Fault(cases.DEAD, ("n1",), START + 2, END)))


ONE, SEVERAL = (vip(1),), (vip(0), vip(1))
SECOND_DEFECTS = {
    "an-old-failure-of-a-service": broken_pair(ONE, defect(cases.OLD_FAILURE), served=("main",)),
    "a-stale-standby-while-nothing-is-served": broken_pair(ONE, Fault(cases.MISSED, ("n2",), 0, math.inf)),
    "an-unfit-standby": broken_pair(SEVERAL, defect(cases.FINDING, ("n2",), "failure")),
    "a-closed-port-of-the-failed-vip": broken_pair(SEVERAL, defect(cases.CLOSED_PORT, ("n2",), vip(1).address)),
    "a-stopped-health-service": broken_pair(SEVERAL, defect(cases.NO_HEALTH)),
    "no-health-service-since-the-boot": broken_pair(SEVERAL, Fault(cases.NO_HEALTH, ("n2",), 0, math.inf)),
    "a-busy-health-service": broken_pair(SEVERAL, defect(cases.SLOW_HEALTH)),
    "a-full-holder": broken_pair(SEVERAL, defect(cases.FULL, ("n1",))),
    "a-full-standby": broken_pair(SEVERAL, defect(cases.FULL)),
    "read-only-nodes": broken_pair(ONE, defect(cases.READ_ONLY, ALL[:2])),
    "the-cloud-relents-to-n2": refused_standbys("n2", "n3"),
    "the-cloud-relents-to-n3": refused_standbys("n3", "n2"),
    "the-cloud-relents-to-a-node-that-has-tried-often": Case(
        ALL,
        ONE,
        (
            Fault(cases.CHECK, ("n1", "n2"), START, END),
            Fault(cases.REFUSED, ("n1", "n2"), START, END + 2 * LONG, vip(1).address, 400),
            Fault(cases.REFUSED, ("n3",), START, END + 20, vip(1).address, 400),
        ),
    ),
    "both-reboot-and-the-former-holder-lacks-the-api": Case(
        ALL[:2],
        ONE,
        (
            Fault(cases.API_DOWN, ("n1",), START, END),
            Fault(cases.DEAD, ("n1",), START + 3, START + 13),
            Fault(cases.DEAD, ("n2",), START + 12, START + 16),
        ),
    ),
    "a-slow-api": Case(ALL[:2], ONE, (Fault(cases.API_SLOW, ALL[:2], START, END), POWER_CUT)),
}
engines = pytest.mark.parametrize("engine", [Keepalived, Pacemaker], ids=lambda engine: engine.name)


@engines
@pytest.mark.parametrize("faults", NAMED.values(), ids=NAMED)
def test_three_routers_serve_what_they_can(faults, engine, monkeypatch, tmp_path):
    check(Case(ALL, ROUTED, faults), engine, monkeypatch, tmp_path)


@engines
@pytest.mark.parametrize("case", SECOND_DEFECTS.values(), ids=SECOND_DEFECTS)
def test_a_second_defect_forbids_no_failover(case, engine, monkeypatch, tmp_path):
    check(case, engine, monkeypatch, tmp_path)


def lost_packets(cluster, *vips, since=START):
    return [at for each in vips for at, is_up in cluster.answers[each] if at >= since and not is_up]


@engines
@pytest.mark.parametrize("cloud", ["oci", "none"])
@pytest.mark.parametrize("command", ["", "crm_node", "crm_mon"])
def test_a_try_that_nobody_takes_up_costs_the_served_vips_nothing(command, cloud, engine, monkeypatch, tmp_path):
    faults = Fault(cases.DEAD, ("n2",), START, LATER), Fault(cases.NO_CARRIER, ("n1",), START + 20, LATER, "eth1")
    case = Case(ALL[:2], SEVERAL, faults, ("main",), cloud, (defect(cases.COMMAND, ("n1",), command, 1),))

    assert lost_packets(play(case, engine, monkeypatch, tmp_path), vip(0)) == []


@engines
@pytest.mark.parametrize("ahead", [120, -120])
def test_a_former_holder_s_clock_costs_nothing_while_the_api_is_down(ahead, engine, monkeypatch, tmp_path):
    faults = Fault(cases.CHECK, ("n1",), START, START + 20), Fault(cases.API_DOWN, ALL[:2], START + 20, LATER)
    case = Case(ALL[:2], SEVERAL, faults, ("main",), defects=(Fault(cases.CLOCK, ("n1",), 0, math.inf, "", ahead),))

    assert lost_packets(play(case, engine, monkeypatch, tmp_path), *SEVERAL, since=START + 20) == []


@engines
def test_a_dead_third_node_is_no_reason_to_move_for_a_shared_defect(engine, monkeypatch, tmp_path):
    faults = Fault(cases.DEAD, ("n3",), START, LATER), Fault(cases.NO_CARRIER, ALL, START + 20, LATER, "eth1")

    assert len(play(Case(ALL, SEVERAL, faults), engine, monkeypatch, tmp_path).turns["main"]) == 1


@engines
def test_the_former_holder_s_last_message_gives_no_survivor_a_second_turn(engine, monkeypatch, tmp_path):
    faults = Fault(cases.REFUSED, ALL, START, END, POD2, 400), Fault(cases.DEAD, ("n1",), START + 40, END)
    turns = play(Case(ALL, ROUTED, faults), engine, monkeypatch, tmp_path).turns["main"]

    assert [name for at, name in turns if at < END] == ["n1", "n2", "n3"]


@engines
def test_a_silent_node_gets_the_group_before_one_with_the_holder_s_defect(engine, monkeypatch, tmp_path):
    shared = Fault(cases.NO_CARRIER, ALL[:2], START, LATER, "eth1")
    case = Case(ALL, SEVERAL, (shared,), defects=(defect(cases.NO_HEALTH, ALL[2:]),))

    assert play(case, engine, monkeypatch, tmp_path).turns["main"][-1][1] == "n3"


@engines
def test_a_silent_node_that_serves_nothing_hands_the_group_back_within_seconds(engine, monkeypatch, tmp_path):
    faults = Fault(cases.NO_CARRIER, ALL[:1], START, END, "eth1"), Fault(cases.NO_CARRIER, ALL[:2], LATER, END, "eth2")
    case = Case(ALL[:2], (vip(1), vip(2)), faults, ("main",), defects=(defect(cases.NO_HEALTH, ALL[:1]),))

    at, is_up = [each for each in play(case, engine, monkeypatch, tmp_path).answers[vip(1)] if each[0] < END][-1]
    assert (is_up, at < LATER + 25) == (True, True)


@engines
def test_a_holder_that_has_restarted_gets_its_vips_confirmed_by_a_slow_api(engine, monkeypatch, tmp_path):
    faults = Fault(cases.API_SLOW, ALL[:2], START, END), Fault(cases.CHECK, ALL[:2], START + 1, START + 30)
    history = play(Case(ALL[:2], ONE, faults), engine, monkeypatch, tmp_path).simulation.history

    reports = [text for at, _node, text in history if at < LATER and " main success" in text]
    assert (any("pending" in text for text in reports), "pending" in reports[-1]) == (True, False)


@engines
def test_a_silent_peer_with_the_same_defect_gets_one_try(engine, monkeypatch, tmp_path):
    shared = Fault(cases.NO_CARRIER, ALL[:2], START, LATER, "eth1")
    case = Case(ALL[:2], SEVERAL, (shared,), defects=(defect(cases.NO_HEALTH, ALL[:2]),))

    assert [name for _at, name in play(case, engine, monkeypatch, tmp_path).turns["main"]] == ["n1", "n2", "n1"]


@engines
def test_the_last_holder_still_serves_in_an_outage_the_vip_that_its_peer_could_not_claim(engine, monkeypatch, tmp_path):
    faults = (
        Fault(cases.MISSING, ("n2",), START, END, "eth1"),
        Fault(cases.CHECK, ("n1",), START + 10, START + 60),
        Fault(cases.API_DOWN, ALL[:2], START + 50, END),
        Fault(cases.DEAD, ("n2",), START + 70, END),
    )
    cluster = play(Case(ALL[:2], SEVERAL, faults), engine, monkeypatch, tmp_path)

    claims = [text for _at, node, text in cluster.simulation.history if node == "n1" and "claim main success" in text]
    assert "10.0.0.4 is pending: not claimed" in claims[1]
    assert "10.0.1.4 is pending: not confirmed, but it was here last" in claims[1]


@engines
def test_a_group_stays_when_a_deleted_vip_loses_its_link(engine, monkeypatch, tmp_path):
    faults = (
        Fault(cases.DELETED, ALL[:2], START, END, vip(1).address),
        Fault(cases.NO_CARRIER, ("n1",), LATER - 80, LATER, "eth1"),
    )

    assert len(play(Case(ALL[:2], SEVERAL, faults), engine, monkeypatch, tmp_path).turns["main"]) == 1


@engines
def test_a_holder_without_the_api_hands_over_when_its_peer_gets_well(engine, monkeypatch, tmp_path):
    defects = defect(cases.API_DOWN, ("n1",)), Fault(cases.NO_CARRIER, ("n2",), EARLIER, START + 40, "eth1")
    cluster = play(broken_pair(SEVERAL, *defects), engine, monkeypatch, tmp_path)

    assert seconds_lost(cluster.answers[vip(1)], START, LATER) < 70


@engines
def test_a_peer_that_the_cloud_has_once_refused_gets_another_try_after_ten_minutes(engine, monkeypatch, tmp_path):
    faults = (
        Fault(cases.NO_CARRIER, ("n1",), START, START + 900, "eth1"),
        *(Fault(cases.REFUSED, ("n2",), START, START + 90, each.address, 400) for each in SEVERAL),
    )
    cluster = play(Case(ALL[:2], SEVERAL, faults), engine, monkeypatch, tmp_path)

    assert REMEMBERED < seconds_lost(cluster.answers[vip(1)], START, START + 900) < REMEMBERED + 120


@engines
def test_a_stale_standby_does_not_get_the_group_while_a_current_one_checks_itself(engine, monkeypatch, tmp_path):
    defects = Fault(cases.MISSED, ("n2",), 0, math.inf), defect(cases.FULL, ("n1",))
    case = Case(ALL, ROUTED, (Fault(cases.NO_CARRIER, ("n1",), START + 3.2, LATER, "eth0"),), defects=defects)

    assert [name for _at, name in play(case, engine, monkeypatch, tmp_path).turns["main"]] == ["n1", "n3"]


@engines
def test_a_try_that_costs_a_served_vip_is_given_back_and_not_repeated(engine, monkeypatch, tmp_path):
    case = broken_pair(SEVERAL, defect(cases.REFUSED, ("n2",), vip(0).address, 400))
    turns = play(case, engine, monkeypatch, tmp_path).turns["main"]

    assert [name for at, name in turns if at < LATER] == ["n1", "n2", "n1"]


@engines
@drawn(in_ci=25)
def test_drawn_clusters_serve_what_they_can_through_drawn_faults(seeds, engine, monkeypatch, tmp_path):
    for seed in seeds:
        check(draw(seed), engine, monkeypatch, tmp_path)
