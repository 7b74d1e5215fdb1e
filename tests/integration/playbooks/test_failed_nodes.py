# SPDX-License-Identifier: GPL-3.0-or-later
"""A failed node ends the run for its own cluster, and the other clusters continue."""

from __future__ import annotations

from pathlib import Path

import pytest
import yaml

from tests.integration.playing import play
from tests.unit.interpreter import ROOT

pytestmark = pytest.mark.ansible
SKIP_FAILED = {"ansible.builtin.import_tasks": str(ROOT / "playbooks/tasks/skip_failed_clusters.yml")}
CLUSTERS = {"web": ["a", "b"], "mail": ["c", "d"], "shop": ["e", "f"]}
ABSENT = "e"
LINEAR = "ansible.builtin.linear"
INVENTORY = {
    "all": {
        "children": {
            name: {
                "hosts": dict.fromkeys(nodes),
                "vars": {"cloudvip_nodes": nodes, "cloudvip_present_nodes": [n for n in nodes if n != ABSENT]},
            }
            for name, nodes in CLUSTERS.items()
        }
    }
}
FAIL = {"ansible.builtin.fail": {"msg": "broken"}, "when": "inventory_hostname == 'a'"}
REACHED = {"ansible.builtin.debug": {"msg": "reached"}}


def test_a_failed_node_stops_its_whole_cluster_unless_the_inventory_lists_it_as_absent(tmp_path: Path) -> None:
    """This holds for the rest of the play, and for the next play."""
    plays = [
        {"hosts": "all", "gather_facts": False, "tasks": tasks}
        for tasks in ([FAIL, SKIP_FAILED, REACHED], [SKIP_FAILED, REACHED])
    ]

    played = play(tmp_path, plays, INVENTORY)

    assert played.returncode == 2
    assert played.ok == {"a": 0, "b": 0, "c": 2, "d": 2, "e": 0, "f": 2}, played.output


def test_first_node_only_yml_limits_one_play_to_one_node_of_each_cluster_that_has_not_failed(
    tmp_path: Path,
) -> None:
    first_nodes = {"ansible.builtin.import_tasks": str(ROOT / "playbooks/tasks/first_node_only.yml")}
    plays = [
        {"hosts": "all", "gather_facts": False, "tasks": tasks}
        for tasks in ([FAIL], [first_nodes, REACHED], [SKIP_FAILED, REACHED])
    ]

    played = play(tmp_path, plays, INVENTORY)

    assert played.returncode == 2
    assert played.ok == {"a": 0, "b": 0, "c": 2, "d": 1, "e": 0, "f": 2}, played.output


def test_every_play_sets_the_linear_strategy() -> None:
    plays = [each for file in (ROOT / "playbooks").glob("*.yml") for each in yaml.safe_load(file.read_text())]

    assert [each["name"] for each in plays if "hosts" in each and each.get("strategy") != LINEAR] == []
