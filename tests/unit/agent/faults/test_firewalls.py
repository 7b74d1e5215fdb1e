# SPDX-License-Identifier: GPL-3.0-or-later
"""A firewall moves a group only by a total loss, and only to a node that has just shown that it does better."""

import math

import pytest
from cloudvip.base.findings import failure
from cloudvip.base.fitness import FLOW, Loss
from cloudvip.engines.steering import MoveError
from cloudvip.report.doctor import forwarding
from cloudvip.report.verdict import UNSERVED

from tests.unit.agent.faults import cases, steps
from tests.unit.agent.faults.cases import CLOSED_PORT, CLOSED_PORTS, COPY_FAILURES, NO_COPY, START, Case, Fault, vip
from tests.unit.agent.faults.outcomes import run
from tests.unit.agent.faults.properties import seconds_lost
from tests.unit.agent.faults.test_faults import ALL, defect, engines

A, B = VIPS = vip(1), vip(2)
PAIR, END = ALL[:2], 150
copy_failures = pytest.mark.parametrize("how", COPY_FAILURES)


def fault(kind, nodes, *details):
    return Fault(kind, nodes, START + 5, math.inf, *details)


def played(engine, *faults, nodes=PAIR):
    return run(Case(nodes, VIPS, faults), engine, END)


def holders(engine, *faults, nodes=PAIR):
    return [name for _at, name in played(engine, *faults, nodes=nodes).turns["main"]]


@engines
@pytest.mark.parametrize(
    ("of_holder", "of_standby", "moves"),
    [(CLOSED_PORT, "", False), (CLOSED_PORTS, "", True), (CLOSED_PORTS, CLOSED_PORT, True)],
)
def test_only_a_vip_with_all_ports_closed_moves_its_group(engine, of_holder, of_standby, moves):
    faults = fault(of_holder, ("n1",), B.address), fault(of_standby, ("n2",), B.address)

    assert holders(engine, *faults) == list(PAIR[: 1 + moves])


@engines
@copy_failures
def test_a_standby_that_cannot_try_its_firewall_gets_no_group_for_closed_ports(engine, how):
    assert holders(engine, defect(NO_COPY, ("n2",), how), fault(CLOSED_PORTS, PAIR, B.address)) == ["n1"]


@engines
@copy_failures
def test_a_holder_that_cannot_try_its_firewall_keeps_its_group(engine, how):
    assert holders(engine, defect(NO_COPY, ("n1",), how)) == ["n1"]


@engines
def test_the_target_does_not_answer_from_its_stored_result(engine):
    faults = fault(CLOSED_PORTS, ("n1",), B.address), fault(CLOSED_PORTS, ("n2",), B.address, 1)

    assert holders(engine, *faults) == ["n1"]


@engines
@copy_failures
@pytest.mark.parametrize("loss", [(cases.DEAD, ("n1",)), (cases.NO_CARRIER, ("n1",), B.interface)], ids=repr)
def test_nodes_that_cannot_try_their_firewalls_fail_over_within_seconds(engine, how, loss):
    cluster = played(engine, defect(NO_COPY, PAIR, how), fault(*loss))

    assert seconds_lost(cluster.answers[B], START, END) < 9


@engines
def test_an_untried_firewall_keeps_no_group_on_a_holder_that_lacks_a_route(engine):
    faults = defect(NO_COPY, PAIR, "error"), fault(cases.NO_FORWARDING, ("n1",), B.address)

    assert holders(engine, *faults) == ["n1", "n2"]


@engines
@pytest.mark.parametrize("flaw", [(NO_COPY, "error"), (CLOSED_PORT, A.address)], ids=repr)
@pytest.mark.parametrize(("flawed", "fit"), [("n2", "n3"), ("n3", "n2")])
def test_a_standby_with_a_closed_port_or_an_untried_firewall_is_the_last_choice(engine, flaw, flawed, fit):
    kind, subject = flaw
    faults = Fault(kind, (flawed,), 0, math.inf, subject), fault(cases.DEAD, ("n1",))

    assert holders(engine, *faults, nodes=ALL) == ["n1", fit]


def closed_flow(address):
    finding = failure("routed networks", "a rule drops 443/tcp of `inbound` of acme", "open it")
    return finding._replace(kind=UNSERVED, groups=("main",), losses=(Loss(address, f"{FLOW} 443"),))


@pytest.mark.parametrize(
    ("of_holder", "of_standby", "holder"),
    [([], [steps.A], "n2"), ([], [steps.B], "n1"), ([steps.B], [steps.B], "n2")],
    ids=["behind the broken interface", "behind another", "on both nodes"],
)
def test_a_closed_flow_keeps_a_broken_router_from_giving_way_only_if_the_move_would_lose_it(
    pair, of_holder, of_standby, holder
):
    pair.n1.set(unserved={steps.A}, cloud_findings=list(map(closed_flow, of_holder)))
    pair.n2.set(cloud_findings=list(map(closed_flow, of_standby)))

    assert pair.run(70) == holder


@pytest.mark.parametrize("caller", ["n1", "n3"])
def test_a_planned_move_is_refused_for_a_closed_flow_unless_the_holder_closes_it_too(trio, monkeypatch, caller):
    monkeypatch.setattr(forwarding, "examine_networks", lambda _: trio.own().cloud_findings)
    trio.n2.cloud_findings = [closed_flow(steps.A)]
    with pytest.raises(MoveError, match="443/tcp of `inbound` of acme"):
        getattr(trio, caller).targets()(wanted="n2")

    trio.n1.cloud_findings = [closed_flow(steps.A)]

    assert getattr(trio, caller).targets()(wanted="n2").target == "n2"
