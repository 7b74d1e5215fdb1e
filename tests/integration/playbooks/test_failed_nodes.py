# SPDX-License-Identifier: GPL-3.0-or-later
"""A failed node ends the run for its own cluster, and the other clusters continue."""

from __future__ import annotations

import json
import re
import shutil
from pathlib import Path
from typing import Any

import pytest
import yaml

from tests.integration.playing import play
from tests.unit.interpreter import ROOT

pytestmark = pytest.mark.ansible
CLUSTERS = {"web": ["a", "b"], "shop": ["c", "d"]}
ABSENT = "c"
LINEAR = "ansible.builtin.linear"
INVENTORY = {"cloudvip": {"children": {name: {"hosts": dict.fromkeys(nodes)} for name, nodes in CLUSTERS.items()}}}
VARIABLES = {
    "cloudvip_absent_nodes": ABSENT,
    "aws_completed_model": {},
    "cloudvip_model": {"engine": "keepalived", "has_routes": True},
    "__cloudvip_cloud": {"role": "aws", "routes_addresses": True, "switches": []},
    "__run_plan": {
        "roles": {node: ["firewall"] for node in ("a", "b", "d")},
        "only_routing": [],
        "short_path": [],
        "losing_zones": [],
    },
    "__run_refusals": {"stopping": [], "entry_points": [{"role": "pacemaker", "entry": "devices"}]},
    "vip_agent_failures": [],
    "ansible_facts": {"cloudvip_vnic": {}},
}
# The steps of site.yml from the agent's installation on, in their order.
STEPS = [
    *("vip_agent main", "aws routes", "vip_agent examine", "vip_agent adopt", "keepalived main", "vip_agent verify"),
    *("firewall close", "aws references", "aws absent", "lock released"),
]


def stub(step: str) -> dict[str, Any]:
    """Return a task that is named like the step, and fails on the node `broken` in the step `breaks_in`."""
    return {
        "name": step,
        "debug": {},
        "vars": {"step": step},
        "failed_when": "inventory_hostname == broken and step == breaks_in",
    }


def stubbed(task: dict[str, Any]) -> dict[str, Any]:
    """Return a task or play of our playbooks with its conditions, but with stubs for the roles and actions."""
    kept = {key: task[key] for key in ("when", "loop", "loop_control") if key in task}
    if role := task.get("ansible.builtin.include_role") or task.get("ansible.builtin.import_role"):
        step = f"{role['name'].removeprefix('cloudvip.ha.')} {role.get('tasks_from', 'main')}"
        return {**kept, **stub("entry points" if "loop" in task else step)}
    if "cloudvip.ha.run_lock" in task:
        return stub("lock {{ lock_state }}")
    if action := next((key for key in task if key.startswith("cloudvip.ha.")), None):
        return {**kept, **stub(action.removeprefix("cloudvip.ha."))}
    return {**task, **{key: list(map(stubbed, task[key])) for key in ("tasks", "block") if key in task}}


def steps_by_node(folder: Path, plays: list[dict[str, Any]], broken: str, breaks_in: str) -> dict[str, list[str]]:
    """Run the plays with stubs, then a play of the user's, and return the steps that each node has passed."""
    shutil.copytree(ROOT / "playbooks/group_vars", folder / "group_vars")
    (folder / "tasks").mkdir()
    for file in (ROOT / "playbooks/tasks").iterdir():
        (folder / "tasks" / file.name).write_text(json.dumps(list(map(stubbed, yaml.safe_load(file.read_text())))))
    own = {"hosts": "all", "gather_facts": False, "tasks": [stub("the user's play")]}
    facts = {"hosts": "all", "gather_facts": False, "tasks": [{"import_tasks": "tasks/cluster_facts.yml"}]}

    played = play(
        folder, [facts, *map(stubbed, plays), own], INVENTORY, broken=broken, breaks_in=breaks_in, **VARIABLES
    )

    assert played.returncode == 2, played.output
    tasks = re.findall(r"^TASK \[(.*)\] \*+\n((?:.+\n)+)", played.output, re.MULTILINE)
    return {node: [step for step, results in tasks if f"ok: [{node}]" in results] for node in "abcd"}


@pytest.mark.parametrize(
    "breaks_in", ["vip_agent main", "vip_agent examine", "vip_agent adopt", "keepalived main", "vip_agent verify"]
)
def test_a_cluster_gets_no_further_step_after_a_node_has_failed_and_another_cluster_gets_all(
    tmp_path: Path, breaks_in: str
) -> None:
    plays = yaml.safe_load((ROOT / "playbooks/site.yml").read_text())[2:4]

    steps = steps_by_node(tmp_path, plays, "b", breaks_in)

    assert [step for step in steps["a"] if step in STEPS] == STEPS[: STEPS.index(breaks_in) + 1]
    assert [step for step in steps["d"] if step in STEPS] == STEPS
    assert [step for step in steps[ABSENT] if step in STEPS] == []
    assert [node for node in steps if "the user's play" in steps[node]] == ["a", "c", "d"]


@pytest.mark.parametrize("breaks_in", ["lock taken", "preflight"])
def test_after_a_refusal_on_one_node_its_peer_runs_no_further_check_and_creates_nothing_in_the_cloud(
    tmp_path: Path, breaks_in: str
) -> None:
    first, cloud = yaml.safe_load((ROOT / "playbooks/site.yml").read_text())[:2]
    preflight = [{"set_fact": {"node_built_model": {}}}, {"import_tasks": "tasks/preflight.yml"}]
    plays = [{**first, "tasks": preflight}, cloud]

    steps = steps_by_node(tmp_path, plays, "b", breaks_in)

    assert {"entry points", "aws main"} & set(steps["a"]) == set()
    assert {"entry points", "aws main"} <= set(steps["d"])


def test_the_peer_of_a_failed_node_has_a_status_that_is_not_well(tmp_path: Path) -> None:
    (report,) = (
        each for each in yaml.safe_load((ROOT / "playbooks/site.yml").read_text()) if "holders" in each["name"]
    )
    breaking = {"hosts": "all", "gather_facts": False, "tasks": [stub("a task")]}
    reading = {**breaking, "tasks": [{**stub("not well"), "when": "not cloudvip_status.well | default(true)"}]}

    steps = steps_by_node(tmp_path, [breaking, {**report, "tasks": report["tasks"][:-1]}, reading], "b", "a task")

    assert ("not well" in steps["a"], "not well" in steps["d"]) == (True, False)


def test_every_play_sets_the_linear_strategy() -> None:
    plays = [each for file in (ROOT / "playbooks").glob("*.yml") for each in yaml.safe_load(file.read_text())]

    assert [each["name"] for each in plays if "hosts" in each and each.get("strategy") != LINEAR] == []
