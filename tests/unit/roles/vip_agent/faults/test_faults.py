"""One broken part costs only itself, with each engine. properties.py has the promises."""

import pytest

from tests.unit.roles.vip_agent.faults import cases
from tests.unit.roles.vip_agent.faults.cases import LONG, START, Case, Fault, draw, vip
from tests.unit.roles.vip_agent.faults.keepalived import Keepalived
from tests.unit.roles.vip_agent.faults.pacemaker import Pacemaker
from tests.unit.roles.vip_agent.faults.properties import check
from tests.unit.roles.vip_agent.supervision.examples import drawn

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
engines = pytest.mark.parametrize("engine", [Keepalived, Pacemaker], ids=lambda engine: engine.name)


@engines
@pytest.mark.parametrize("faults", NAMED.values(), ids=NAMED)
def test_three_routers_serve_what_they_can(faults, engine, monkeypatch, tmp_path):
    check(Case(ALL, ROUTED, faults), engine, monkeypatch, tmp_path)


@engines
@drawn(in_ci=50)
def test_drawn_clusters_serve_what_they_can_through_drawn_faults(seeds, engine, monkeypatch, tmp_path):
    for seed in seeds:
        check(draw(seed), engine, monkeypatch, tmp_path)


def test_a_node_that_has_just_failed_is_elected_before_one_that_the_cloud_has_refused(monkeypatch, tmp_path):
    check(draw(3550), Keepalived, monkeypatch, tmp_path)
