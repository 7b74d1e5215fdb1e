# SPDX-License-Identifier: GPL-3.0-or-later
"""For how long a run waits until other nodes have taken over."""

from __future__ import annotations

import xml.etree.ElementTree as ET

import pytest
from ansible_collections.cloudvip.ha.plugins.modules.handover_info import busy_resources, busy_units
from ansible_collections.cloudvip.ha.plugins.plugin_utils._base.problems import RefusalError
from ansible_collections.cloudvip.ha.plugins.plugin_utils._operations.handover import (
    OVERALL_TIMEOUT,
    ROUNDS,
    evaluate,
    plan,
)

BEFORE = {"main": {"claimed": True, "services": {"slow": "active"}}}


def node(state="inactive", *, claimed=False, stopping=""):
    busy = [{"name": "service slow", "operation": "stop", "timeout": stopping}] if stopping else []
    return {"groups": {"main": {"claimed": claimed, "services": {"slow": state}}}, "busy": busy}


def wait(seen_at):
    """Simulate the polling, and return the elapsed time, the number of rounds and the last evaluation."""
    now, clock = 0.0, {}
    for rounds in (1, *ROUNDS):
        found = evaluate("n1", BEFORE, seen_at(now), clock, now)
        if found.overdue or not found.awaited:
            return now, rounds, found
        now, clock = now + found.pause, found.clock
    pytest.fail("The playbook would go on as if the others had taken over")


@pytest.mark.parametrize(("needs", "timeout"), [(75, "100s"), (75, "100"), (280, "5min"), (3000, "infinity")])
@pytest.mark.parametrize("moves_first", [False, True], ids=["pacemaker", "keepalived"])
def test_the_wait_lasts_as_long_as_the_stop_timeout_of_a_slow_service_allows(needs, timeout, moves_first):
    stopping = {
        "n1": node("deactivating", claimed=not moves_first, stopping=timeout),
        "n2": node("active", claimed=True) if moves_first else node(),
    }

    ended, _, last = wait(lambda now: stopping if now < needs else {"n1": node(), "n2": node("active", claimed=True)})

    assert (last.overdue, last.awaited) == ("", [])
    assert needs <= ended < needs * 1.2


def test_a_service_that_never_stops_is_named_in_the_timeout_message():
    ended, _, last = wait(lambda _: {"n1": node("deactivating", claimed=True, stopping="100s"), "n2": node()})

    assert 100 < ended < 200
    assert "service slow is stopping on n1 (" in last.overdue
    assert "of at most 100 s)" in last.overdue


@pytest.mark.parametrize(
    ("other", "said"),
    [
        (node(), "no other node serves group main"),
        (node("failed", claimed=True), "service slow does not run on n2 (failed)"),
        ({"msg": "No route to host"}, "n2 does not answer (No route to host)"),
    ],
)
def test_the_wait_for_another_node_to_take_over_the_vips_ends_after_a_minute_without_progress(other, said):
    ended, _, last = wait(lambda _: {"n1": node(), "n2": other})

    assert 60 < ended < 70
    assert said in last.overdue


def test_the_wait_for_a_takeover_lasts_until_the_overall_timeout_while_services_are_still_stopping():
    def seen_at(now):
        return {"n1": {**node(), "busy": [{"name": f"service at {now}", "operation": "stop", "timeout": "1h"}]}}

    ended, _, last = wait(seen_at)

    assert ended >= OVERALL_TIMEOUT
    assert last.overdue


def planned(name, engine="pacemaker", maintenance=None):
    status = {"engine": engine, "groups": {"main": {"claimed": True}}, "maintenance": maintenance}
    return plan(name, ["n1", "n2", "n3"], status, {"states": {}, "started": []}, "update.yml")


def test_a_rolling_update_names_the_vips_target_node_only_if_pacemaker_could_pick_one_not_yet_updated():
    anywhere = ["/usr/sbin/cloudvip", "maintenance", "on", "--reason=update.yml"]

    assert planned("n2")["leave"] == [*anywhere, "--prefer", "n1"]
    assert planned("n1")["leave"] == planned("n3")["leave"] == planned("n2", "keepalived")["leave"] == anywhere


def test_an_update_refuses_a_node_whose_agent_has_no_maintenance():
    with pytest.raises(RefusalError, match=r"too old on n1\. Run site\.yml first"):
        plan("n1", ["n1", "n2"], {"engine": "pacemaker", "groups": {}}, {}, "update.yml")


def test_an_update_refuses_a_node_that_is_already_in_maintenance_for_another_reason():
    with pytest.raises(RefusalError, match="n2 into maintenance"):
        planned("n2", maintenance={"reason": "new disk", "since": 1})


def test_the_timeout_of_a_pending_operation_is_read_from_the_cib():
    cib = ET.fromstring(
        """<cib><configuration><resources><group id="g"><primitive id="cloudvip.service.slow"><operations>
        <op name="start" timeout="30s"/><op name="stop" timeout="100s"/></operations></primitive></group></resources>
        </configuration><status><node_state uname="n1"><lrm><lrm_resources>
        <lrm_resource id="cloudvip.service.slow"><lrm_rsc_op operation="stop" op-status="-1"/></lrm_resource>
        <lrm_resource id="cloudvip-main"><lrm_rsc_op operation="start" op-status="0"/>
        <lrm_rsc_op operation="monitor" op-status="-1"/></lrm_resource>
        <lrm_resource id="theirs:0"><lrm_rsc_op operation="stop" op-status="-1"/></lrm_resource>
        </lrm_resources></lrm></node_state></status></cib>"""
    )

    assert list(busy_resources(cib, "n1")) == [
        {"name": "service slow", "operation": "stop", "timeout": "100s"},
        {"name": "resource theirs", "operation": "stop", "timeout": "20s"},
    ]
    assert list(busy_resources(cib, "n2")) == []


def test_without_pacemaker_the_timeout_of_a_stopping_service_is_read_from_systemd():
    def systemctl(*argv):
        return "1min 30s" if argv[-2:] == ("--property=TimeoutStopUSec", "slow.service") else ""

    assert list(busy_units(node("deactivating")["groups"], systemctl)) == [
        {"name": "service slow", "operation": "stop", "timeout": "1min 30s"}
    ]
