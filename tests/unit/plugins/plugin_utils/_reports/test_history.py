# SPDX-License-Identifier: GPL-3.0-or-later
"""The table of a cluster's moves, merged from the history of each node."""

from __future__ import annotations

import json
from typing import Any

from ansible_collections.cloudvip.ha.plugins.plugin_utils._reports.history import cluster_history


def event(at: float, kind: str, reason: str = "the cluster started it here", **more: Any) -> dict[str, Any]:
    return {"at": at, "event": kind, "group": "main", "reason": reason, **more}


def shown(**nodes: list[dict[str, Any]] | None) -> list[str]:
    answers = {
        node: {"rc": 0, "stdout": json.dumps(events)} if events is not None else {"msg": "unreachable"}
        for node, events in nodes.items()
    }
    hostvars = {node: {"cloudvip_cluster": "web", "answer": answer} for node, answer in answers.items()}
    return cluster_history(nodes, hostvars, "answer")


def test_the_history_shows_each_takeover_and_release_of_a_vip_group_with_its_node_and_reason() -> None:
    lines = shown(
        a=[event(0, "moved"), event(3600, "released", "check web, failure 2 in a row")],
        b=[event(3601, "moved", outage_seconds=0.31)],
    )

    assert [" ".join(line.split()) for line in lines[1:-1]] == [
        "1970-01-01 00:00:00 web main moved to a the cluster started it here",
        "1970-01-01 01:00:00 web main released by a check web, failure 2 in a row",
        "1970-01-01 01:00:01 web main moved to b 0.3 s the cluster started it here",
    ]
    assert "had not released" not in "".join(lines)
    assert "OUTAGE" not in lines[0]
    assert "Clients also waited" in lines[-1]


def test_a_takeover_in_the_history_names_the_previous_holder_if_it_never_released_the_vips() -> None:
    lines = shown(a=[event(0, "moved")], b=[event(100, "moved")])

    assert lines[-1].endswith("the cluster started it here; a had not released it")


def test_a_vip_release_logged_just_after_the_new_holders_takeover_is_not_reported_as_missing() -> None:
    lines = shown(a=[event(0, "moved"), event(100.5, "released")], b=[event(100, "moved")])

    assert "had not released" not in "".join(lines)


def test_a_node_failure_that_several_peers_have_logged_appears_once_in_the_history() -> None:
    lines = shown(a=[event(9, "lost", lost="c")], b=[event(9.4, "lost", lost="c"), event(500, "lost", lost="c")])

    assert [line.split()[3:5] for line in lines[1:]] == [["c", "lost"]] * 2


def test_the_fencing_and_rejoining_of_a_node_appear_once_although_several_peers_logged_them() -> None:
    seen = [event(9, "lost", lost="c"), event(12, "fenced", peer="c"), event(60, "returned", peer="c")]

    assert [line.split()[4] for line in shown(a=seen, b=seen)[1:]] == ["lost", "fenced", "returned"]


def test_a_node_that_does_not_answer_is_named() -> None:
    assert shown(a=[], b=None)[1:] == ["Nothing has moved since the nodes' history began.", "b: unreachable"]


def test_the_history_shows_only_the_last_100_events() -> None:
    lines = shown(a=[event(number * 100, "released") for number in range(300)])

    assert len(lines) == 101
    assert "08:18:20" in lines[-1]
