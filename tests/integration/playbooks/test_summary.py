# SPDX-License-Identifier: GPL-3.0-or-later
"""The summary that a run prints at its end: its changes, or the reason of its failure."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from tests.integration.playbooks.test_inventory import last_lines
from tests.integration.playing import play
from tests.unit.plugins.plugin_utils._run.test_changes import MODEL

pytestmark = pytest.mark.ansible


def fail(why: str) -> dict[str, dict[str, str]]:
    return {"ansible.builtin.fail": {"msg": why}}


def test_the_summary_shows_the_failure_of_the_rescue_and_not_that_of_its_block(tmp_path: Path) -> None:
    """The rescue's message describes the resulting state, so it is the more useful one."""
    inner = {"block": [fail("no such package")], "rescue": [fail("the node is out of service")]}
    plays = [{"hosts": "all", "gather_facts": False, "tasks": [inner, {"block": [fail("not reached")]}]}]

    said = last_lines(play(tmp_path, plays, {"all": {"hosts": {"a": {}}}}))

    assert "the node is out of service" in said
    assert "no such package" not in said


def change(name: str, **more: object) -> dict[str, object]:
    return {"name": name, "ansible.builtin.set_fact": {"done": True}, "changed_when": True, **more}


@pytest.mark.parametrize("fails", [False, True])
def test_the_summary_lists_changed_settings_after_a_success_and_changed_tasks_after_a_failure(
    tmp_path: Path, fails: bool
) -> None:
    survey = {"work": {"node": ["the node is new"]}, "outdated": [], "needs_full_path": True}
    tasks = [
        {"set_fact": {"cloudvip_model": {**MODEL, "nodes": ["a"], "fencing": "oci"}, "run_survey": survey}},
        {"set_fact": {"cloudvip_present_nodes": ["a"]}},
        {"cloudvip.ha.run_plan": {"step": "choose"}},
        change("Guard | Restart the guard", delegate_to="b", run_once=True),
        {"ansible.builtin.debug": {"msg": "The result"}, "run_once": True},
        {**fail("The failure"), "when": fails},
    ]
    plays = [{"hosts": "a", "gather_facts": False, "tasks": tasks}]

    said = last_lines(play(tmp_path, plays, {"all": {"hosts": {"a": {}, "b": {}}}}))

    assert said.count("web: fencing switched on") == (0 if fails else 1)
    assert ("  Restart the guard (b)" in said) is fails
    assert said.strip().endswith("The failure" if fails else "The result")


def test_the_summary_strips_the_file_prefix_from_a_tasks_name(tmp_path: Path) -> None:
    plays = [{"hosts": "a", "gather_facts": False, "tasks": [change("New interfaces | Bring them up")]}]

    assert "\n  Bring them up (a)" in last_lines(play(tmp_path, plays, "a,"))


def test_the_summary_truncates_a_long_list_of_cloud_changes_and_counts_tag_changes_last(tmp_path: Path) -> None:
    tags = [f"cloud: change the tags of port {number}" for number in range(30)]
    routes = [f"cloud: add the route {number}" for number in range(23)]
    result = {"changed": True, "cloud_changes": [*tags, *routes], "minor_cloud_changes": tags}
    (tmp_path / "library").mkdir()
    (tmp_path / "library/cloud").write_text(f"#!/bin/sh\n# WANT_JSON\necho '{json.dumps(result)}'\n")
    plays = [{"hosts": "a", "gather_facts": False, "connection": "local", "tasks": [{"cloud": {}}]}]

    above, _, said = play(tmp_path, plays, "a,").output.partition("PLAY RECAP")

    assert said.strip().splitlines()[-3:] == [
        "  cloud: add the route 14",
        '  and 8 more changes in the cloud, listed above with "cloud:"',
        '  cloud: 30 changes of names and tags, listed above with "cloud:"',
    ]
    assert [line for line in (*tags, *routes) if f"  {line}\n" not in above] == []


def test_a_diff_that_several_hosts_share_is_shown_once(tmp_path: Path) -> None:
    files = [{"path": f"{tmp_path}/file", "content": "{{ 'own' if inventory_hostname == 'c' else 'shared' }} line\n"}]
    files.append({"path": f"{tmp_path}/second", "content": "common line\n"})
    plays = [{"hosts": "all", "gather_facts": False, "tasks": [{"cloudvip.ha.files": {"files": files}}]}]

    output = play(tmp_path, plays, "a,b,c", "--check", "--diff", "--connection=local").output

    assert [output.count(f"+{kind} line") for kind in ("shared", "own", "common")] == [1, 1, 1]
    assert output.count("the same differences as on") == 2
