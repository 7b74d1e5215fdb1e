# SPDX-License-Identifier: GPL-3.0-or-later
"""The table of tests/unfit_targets.py without a lab: each operation's planning code, given a node's findings."""

import json
from functools import partial

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import RefusalError
from ansible_collections.cloudvip.ha.plugins.plugin_utils._operations import maintenance, move, update
from ansible_collections.cloudvip.ha.plugins.plugin_utils._operations.drill import drill_plan
from ansible_collections.cloudvip.ha.plugins.plugin_utils._operations.removal import removal_plan
from ansible_collections.cloudvip.ha.plugins.plugin_utils._reports.statuses import ClusterStatuses
from cloudvip.base.findings import failure
from cloudvip.engines.steering import MoveError
from cloudvip.report.verdict import ENGINE, NOT_FORWARDING, NodeVerdict

from tests.unfit_targets import OPERATIONS, UNFIT
from tests.unit.agent.faults.cases import DEAD
from tests.unit.agent.faults.keepalived import Keepalived
from tests.unit.agent.faults.pacemaker import Pacemaker
from tests.unit.agent.faults.steps import A
from tests.unit.plugins.plugin_utils._reports.test_verdict import node

# What `cloudvip doctor` finds after each damage of the lab's test.
FINDINGS = {
    "well": [],
    "out of date": [failure("configuration", "has missed a change", "run site.yml")._replace(kind="out of date")],
    "in maintenance": [failure(ENGINE, "is in maintenance", "cloudvip maintenance off")._replace(kind="maintenance")],
    "sick": [
        failure("forwarding", "is off", "sysctl -w net.ipv4.ip_forward=1")._replace(
            kind=NOT_FORWARDING, groups=("main",)
        )
    ],
    "source check on": [
        failure("source/destination check of ens5", "is on", "set skipSourceDestCheck")._replace(
            kind=NOT_FORWARDING, groups=("main",)
        )
    ],
    "fencing broken": [failure("InstanceAction", "is refused", "the policy lacks INSTANCE_POWER_ACTIONS")],
    "dead": None,
}


def answer(state, engine, holds=False):
    if FINDINGS[state] is None:
        return {"msg": "No route to host", "unreachable": True}
    verdict = NodeVerdict(FINDINGS[state])
    said = node(holds, engine=engine, would_take_over=verdict.would_take_over, reasons=verdict.reasons())
    groups = {"main": {**said["groups"]["a"], "lingering": None}}
    return {"rc": 0, "stdout": json.dumps({**said, "groups": groups, "maintenance": None})}


class Operations:
    """n1 holds the group. Each method raises the refusal, if there is one."""

    def __init__(self, start_cluster, engine, **states):
        self._start, self._states = partial(start_cluster, 3, engine), states
        self.answers = {"n1": answer("well", engine.name, holds=True)}
        self.answers.update((name, answer(state, engine.name)) for name, state in states.items())
        self.variables = {name: {"cloudvip_cluster": "web", "answer": said} for name, said in self.answers.items()}

    def refusal(self, operation):
        try:
            getattr(self, operation.removesuffix(".yml").replace(" ", "_"))()
        except (RefusalError, MoveError) as error:
            return str(error)
        return ""

    def move(self):
        return move.plan(self.answers, "", "")

    def drill(self, kind="move"):
        if problems := drill_plan(list(self.answers), self.variables, "answer", kind)["problems"]:
            raise RefusalError(problems)

    def update(self):
        update.plan("web", "n1", self.answers)

    def remove_node(self, name="n1"):
        nodes = list(self.answers)
        if problems := removal_plan(nodes, name, nodes, self.variables, "answer")["problems"]:
            raise RefusalError(problems)

    def maintenance(self):
        maintenance.check(ClusterStatuses.of(self.answers), "n1", is_on=True)

    def cloudvip_move(self):
        cluster = self._start()
        cluster.configure(generation={"number": 2, "digest": "new"})
        for name, state in self._states.items():
            peer = getattr(cluster, name)
            if state == "dead":
                peer.suffer(DEAD)
            elif state == "out of date":
                peer.configure(generation={"number": 1, "digest": "old"})
            elif state in ("sick", "source check on"):
                peer.set(defect=FINDINGS[state][0], unserved={A})
            else:
                peer.findings = FINDINGS[state]
        cluster.run(4)
        return cluster.n1.targets()()


@pytest.fixture(params=[Pacemaker, Keepalived], ids=lambda engine: engine.name)
def having(request, start_cluster):
    return partial(Operations, start_cluster, request.param)


@pytest.mark.parametrize("state", UNFIT)
@pytest.mark.parametrize("operation", OPERATIONS)
def test_a_refusal_to_fail_over_to_an_unfit_node_names_the_node_the_cause_and_the_remedy(having, operation, state):
    refusal = having(n2="in maintenance", n3=state).refusal(operation)

    assert UNFIT[state].is_named("n3", refusal), refusal


@pytest.mark.parametrize("operation", OPERATIONS)
def test_nothing_is_refused_in_a_healthy_cluster(having, operation):
    assert having(n2="well", n3="well").refusal(operation) == ""


@pytest.mark.parametrize("state", UNFIT)
def test_a_vip_group_moves_to_the_one_fit_node_of_three(having, state):
    operations = having(n2=state, n3="well")

    assert operations.move()["moves"][0]["target"] == "n3"
    assert operations.cloudvip_move().target != "n2"


@pytest.mark.parametrize("state", UNFIT)
def test_an_unfit_node_can_be_removed(having, state):
    having(n2=state, n3="well").remove_node("n2")


def test_a_dead_node_can_be_removed_while_another_one_is_in_maintenance(having):
    having(n2="dead", n3="in maintenance").remove_node("n2")


def test_a_failover_drill_without_a_fixed_target_is_refused_if_any_electable_node_is_unfit(having):
    having(n2="in maintenance", n3="well").drill("stop")

    with pytest.raises(RefusalError, match="n2 would not take over"):
        having(n2="fencing broken", n3="well").drill("stop")


def without_the_link(operations, *names):
    """Let these nodes lack the interface of the group's VIP, as their statuses show it."""
    for name in names:
        status = json.loads(operations.answers[name]["stdout"])
        (vip,) = status["groups"]["main"]["vips"]
        vip.update(link="missing", claimed=False, pending="no interface" if name == "n1" else None)
        lack = failure("ens5", "no interface", "attach it")._replace(kind="unserved", vips=(vip["address"],))
        status.update(would_take_over=False, reasons=NodeVerdict([lack]).reasons())
        operations.answers[name]["stdout"] = json.dumps(status)
    return operations


@pytest.mark.parametrize("operation", ["move", "update", "maintenance", "remove_node"])
def test_a_missing_interface_stands_in_the_way_only_if_the_holder_has_it(having, operation):
    assert without_the_link(having(n2="well", n3="well"), "n1", "n2", "n3").refusal(operation) == ""
    assert "no interface" in without_the_link(having(n2="well", n3="well"), "n2", "n3").refusal(operation)
