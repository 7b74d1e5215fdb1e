# SPDX-License-Identifier: GPL-3.0-or-later
"""The controller's part of the drill `link`, and a drill's waits for slow services."""

import json
from types import SimpleNamespace

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import RefusalError
from ansible_collections.cloudvip.ha.plugins.plugin_utils._operations.drill import drill_result
from ansible_collections.cloudvip.ha.plugins.plugin_utils._run import drill_nodes

from tests.unit.plugins.plugin_utils._operations.test_drill import BEGAN, VIP, node, plan

VIPS = [{**VIP, "claimed": True, "interface": name} for name in ("ens3", "ens5")]
PAIR = {"a": node(groups={"main": {"claimed": True, "vips": VIPS}}), "b": node()}
CLAIM = "operation=claim group=main outcome=success"


def answering(rc=0, stdout="", stderr=""):
    return SimpleNamespace(command=lambda _: {"rc": rc, "stdout": stdout, "stderr": stderr})


@pytest.mark.parametrize(("given", "chosen"), [("", "ens3"), ("ens5", "ens5")])
def test_the_link_drill_takes_down_the_given_interface_or_that_of_the_first_vip(given, chosen):
    assert plan(PAIR, kind="link", interface=given)["command"] == f"/usr/sbin/cloudvip link-drill start {chosen} 30"


@pytest.mark.parametrize(
    ("standby", "options", "cause"),
    [
        ({}, {"interface": "lo"}, "drill_interface = 'lo': expected an interface of group main on a: ens3, ens5"),
        ({}, {"interface": "ens3", "kind": "stop"}, "expected none, or drill_kind=link"),
        ({"warnings": ["fencing of a: it stays off"]}, {}, "run cloudvip reset-damping on b"),
        ({"obstacle": "it is in standby"}, {}, "no node could take group main over"),
    ],
)
def test_a_link_down_drill_is_refused_for_a_wrong_interface_or_a_standby_that_cannot_take_over(standby, options, cause):
    (problem,) = plan({**PAIR, "b": node(**standby)}, **{"kind": "link", **options})["problems"]

    assert cause in problem


@pytest.mark.parametrize(("rc", "cause"), [(4, "ens3 of a must stay up: the cause"), (2, "run site.yml first")])
def test_a_link_down_drill_is_refused_if_the_vip_holders_precheck_fails_or_its_agent_is_too_old(rc, cause):
    with pytest.raises(RefusalError, match=cause):
        drill_nodes.examine_drilled_holder(answering(rc, stderr="the cause"), plan=plan(PAIR, kind="link"))


@pytest.mark.parametrize(
    ("messages", "problems"),
    [
        ({"b": CLAIM, "a": "operation=link-drill outcome=restored"}, []),
        ({"b": CLAIM, "a": "operation=link-drill outcome=failed problem=route"}, ["ens3 of a is not as it was: route"]),
        ({"a": CLAIM}, ["no other node has claimed group main while the link was down"]),
    ],
)
def test_the_link_drill_passes_only_with_a_takeover_and_a_fully_restored_link(messages, problems):
    after = {"a": node(), "b": node(holds=("main",))}
    for host, text in messages.items():
        after[host]["journal"] = {"stdout": json.dumps({"MESSAGE": text, "__REALTIME_TIMESTAMP": int(BEGAN * 1e6)})}
    measured = {"outages": {VIP["address"]: []}, "ended": BEGAN + 9, "resolution": 0.011}

    result = drill_result(list(after), after, "answer", "journal", plan(PAIR, kind="link"), measured, BEGAN)

    assert (result["problems"], result["well"]) == (problems, not problems)


CIB = """<cib><configuration><primitive id="cloudvip.service.db"><operations>
<op name="start" timeout="120s"/><op name="stop" timeout="900s"/><op name="monitor" timeout="60s"/>
</operations></primitive></configuration></cib>"""


@pytest.mark.parametrize(
    ("engine", "shown"),
    [("pacemaker", CIB), ("keepalived", "Id=db.service\nTimeoutStartUSec=100s\nTimeoutStopUSec=15min")],
)
def test_a_drill_allows_for_the_timeouts_of_the_services(engine, shown):
    holder = node(engine=engine, groups={"main": {"claimed": True, "vips": VIPS, "services": {"db": "active"}}})

    found = drill_nodes.examine_drilled_holder(answering(stdout=shown), plan=plan({**PAIR, "a": holder}))

    assert found["service_seconds"] == 1020


@pytest.mark.parametrize(
    ("states", "busy", "polls"),
    [
        (["running\nnot-found"], [], 1),
        ([None], [], 1),
        (["running\nloaded", "running\nnot-found"], [], 2),
        (["stopping\nnot-found", None, "running\nnot-found"], [], 3),
        (["running\nnot-found"] * 2, [[{"name": "service db", "operation": "stop"}]], 2),
    ],
)
def test_after_a_drill_the_playbook_waits_until_the_node_is_reachable_and_has_no_pending_operations(
    states, busy, polls
):
    answers, busy, reasons = iter(states), iter(busy), []

    def wait(awaited, _timeout, **_):
        reasons.extend(iter(awaited, ""))

    task = SimpleNamespace(
        try_command=lambda _: {"rc": 0, "stdout": state} if (state := next(answers)) else {"unreachable": True},
        module=lambda *_: {"busy": next(busy, [])},
        wait=wait,
    )

    drill_nodes.await_drilled_node(task, plan={"has_cib": True}, service_seconds=1020)

    assert len(reasons) + 1 == polls
