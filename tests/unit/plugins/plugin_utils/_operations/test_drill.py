# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbook drill: its plan, its refusals, and its evaluation of the measurements."""

from __future__ import annotations

import json
from typing import Any

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._operations.drill import drill_plan, drill_result
from ansible_collections.cloudvip.ha.plugins.plugin_utils._reports import page

from tests.unit.plugins.plugin_utils._reports.test_verdict import readiness

BEGAN = 1_700_000_000.0
VIP = {"name": "shop", "address": "192.0.2.50"}


def node(
    *, holds: tuple[str, ...] = (), cluster: str = "web", engine: str = "pacemaker", **values: Any
) -> dict[str, Any]:
    """Return the host variables of a reachable node, with its status."""
    vip = {**VIP, "cloud": "elsewhere", "local": "elsewhere", "pending": None}
    held = {**VIP, "cloud": "here", "local": "here", "pending": None}
    said = {
        "engine": engine,
        **readiness(values.pop("obstacle", "")),
        "groups": {
            g: {"claimed": g in holds, "vips": [{**(held if g in holds else vip), "claimed": g in holds}]}
            for g in ("main", "db")
        },
        **values,
    }
    return {"cloudvip_cluster": cluster, "answer": {"rc": 0, "stdout": json.dumps(said)}}


def plan(nodes: dict[str, dict[str, Any]], **options: Any) -> dict[str, Any]:
    return drill_plan(list(nodes), nodes, "answer", **options)


PAIR = {"a": node(holds=("main",)), "b": node(holds=("db",))}


def test_the_default_failover_drill_is_a_planned_move_of_the_vip_group() -> None:
    planned = plan(PAIR, group="main")

    assert planned["problems"] == []
    assert (planned["cluster"], planned["holder"], planned["pinged"]) == ("web", "a", {"192.0.2.50": "shop"})
    assert planned["command"].endswith("&& /usr/sbin/cloudvip move main --temporary")


def test_a_failover_drill_also_pings_the_given_hosts_behind_a_router_cluster() -> None:
    for flows in ("10.0.0.44, 2001:db8::44", ["10.0.0.44", "2001:db8::44"]):
        assert plan(PAIR, group="main", prober="office", flows=flows)["pinged"] == {
            "192.0.2.50": "shop",
            "10.0.0.44": "office →",
            "2001:db8::44": "office →",
        }


@pytest.mark.parametrize(
    ("kind", "mended"),
    [
        ("stop", "systemctl stop corosync pacemaker; systemctl start corosync pacemaker'"),
        ("freeze", "--signal=CONT corosync pacemaker"),
    ],
)
def test_a_failover_drill_schedules_the_undoing_of_its_fault_on_the_node_before_injecting_it(
    kind: str, mended: str
) -> None:
    mends, now, does = plan(PAIR, kind=kind)["command"].split(" && ")

    assert mends.startswith("systemd-run ")
    assert mends.endswith(mended)
    assert now.startswith("date")
    assert not does.startswith("systemd-run")


@pytest.mark.parametrize("kind", ["stop", "freeze"])
def test_a_drill_stops_or_freezes_only_keepalived_and_not_the_service_that_releases_the_vips(kind: str) -> None:
    pair = {"a": node(engine="keepalived", holds=("main",)), "b": node(engine="keepalived")}

    assert plan(pair, kind=kind)["command"].endswith(" keepalived")


@pytest.mark.parametrize(
    ("nodes", "options", "said"),
    [
        ({**PAIR, "c": node(cluster="shop")}, {}, "expected one cluster, not shop, web: choose with --limit shop"),
        (PAIR, {"kind": "explode"}, "drill_kind = 'explode': expected move, stop, freeze, reboot, assumptions"),
        (PAIR, {"kind": "assumptions"}, "drill_kind = 'assumptions': expected a cluster in Oracle Cloud"),
        (PAIR, {"prober": "b"}, "drill_prober = 'b': expected a host outside the cluster"),
        (PAIR, {"flows": "10.0.0.44,office"}, "drill_flows = 'office': expected an IP address"),
        (PAIR, {"group": "other"}, "drill_group = 'other': expected a group that a node holds (main, db)"),
        ({"a": node(), "b": node()}, {}, "no node holds a VIP"),
        ({"a": node(holds=("main",), engine="external"), "b": node()}, {}, "somebody else's election decides"),
        ({**PAIR, "c": {"cloudvip_cluster": "web"}}, {}, "c would not take over: it does not answer"),
        ({**PAIR, "b": node(obstacle="it is in standby")}, {}, "no node could take group main over from a"),
    ],
)
def test_invalid_drill_options_or_a_cluster_that_cannot_fail_over_are_refused(
    nodes: dict[str, dict[str, Any]], options: dict[str, str], said: str
) -> None:
    planned = plan(nodes, **options)

    assert [problem[: len(said)] for problem in planned["problems"]] == [said]
    assert "command" not in planned


def judged(*outages: tuple[float, float | None], holder: str = "b", **values: Any) -> dict[str, Any]:
    """Return the result of a drill that moved the group away from a. Outages are in seconds since its start."""
    found = [[BEGAN + start, None if end is None else BEGAN + end] for start, end in outages]
    measured = {"outages": {"192.0.2.50": found}, "ended": BEGAN + 9, "resolution": 0.011}
    after = {name: node(holds=("main",) if name == holder else (), **values) for name in PAIR}
    line = {"MESSAGE": "operation=claim group=main outcome=success", "SYSLOG_IDENTIFIER": "cloudvip"}
    lines = [{**line, "__REALTIME_TIMESTAMP": str(int((BEGAN + 0.4) * 1e6))}, {**line, "MESSAGE": [255]}]
    after[holder]["journal"] = {"stdout": "\n".join(map(json.dumps, lines))}
    return drill_result(list(after), after, "answer", "journal", plan(PAIR, group="main"), measured, BEGAN)


def test_a_successful_drill_reports_the_move_and_the_outage() -> None:
    result = judged((0.1, 0.5))

    assert result["verdict"] == "The VIPs moved from a to b, and clients got no answer for 400 ms at most."
    assert result["well"], result["problems"]
    assert result["verdict"] in result["page"]


def test_the_drill_reports_timeline_shows_the_new_vip_holder_from_the_end_of_the_outage(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(page, "page", lambda _title, failovers: failovers[0].lanes[0].held)

    # The new holder logs its claim only at 0.4 s.
    held = judged((0.1, 0.375))["page"]

    assert [(h.node, h.start, h.end) for h in held] == [("a", -2000, 375), ("b", 375, 9000)]


def test_a_failover_drill_fails_if_pings_never_resume_the_vips_stay_or_a_node_cannot_take_over() -> None:
    assert not judged((0.1, None))["well"]
    assert judged(holder="a")["problems"] == ["group main is on a, where it was"]
    assert "a: would not take over: banned" in judged(obstacle="banned")["problems"]


def test_a_failed_drill_shows_the_error_that_the_standby_logged_when_taking_the_vips() -> None:
    text = 'operation=claim group=main outcome=failed problem="Read-only file system"'
    journal = {"stdout": json.dumps({"MESSAGE": text, "__REALTIME_TIMESTAMP": int(BEGAN * 1e6)})}
    after = {**PAIR, "b": {**PAIR["b"], "journal": journal}}
    measured = {"outages": {"192.0.2.50": []}, "ended": BEGAN + 9, "resolution": 0.011, "error": "b has given up"}

    result = drill_result(list(after), after, "answer", "journal", plan(PAIR, group="main"), measured, BEGAN)

    assert result["problems"][-2:] == ["a: b has given up", f"b has logged: {text}"]
