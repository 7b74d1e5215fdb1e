# SPDX-License-Identifier: GPL-3.0-or-later
"""Clusters whose virtual routers other nodes would confuse are refused, if they have any."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
import yaml

from tests.unit.interpreter import ROOT
from tests.unit.playing import Played, play

ROLE = ROOT / "roles" / "node"


def cluster(name: str, address: str, number: int) -> dict[str, Any]:
    """A cluster of one node, whose group `main` has the virtual router of that number."""
    vnic = {"tenancy_id": "", "region": "", "subnet_cidr": "192.0.2.0/24", "private_ip": address}
    routers = {"cluster": name, "ids": {"main": number}, "vnics": [vnic]}
    variables = {"node_nodes": [f"{name}1"], "node_cluster": name, "__node_virtual_routers": routers}
    return {"hosts": {f"{name}1": variables}}


def fit(folder: Path, engine: str, numbers: tuple[int, int]) -> Played:
    """Let the role compare two clusters in a subnet."""
    tasks = yaml.safe_load((ROLE / "tasks/fit_vips.yml").read_text(encoding="utf-8"))
    (task,) = (task for task in tasks if task["name"].endswith("do not fit the nodes or the other clusters"))
    clusters = {
        "web": cluster("web", "192.0.2.11", numbers[0]),
        "mail": cluster("mail", "192.0.2.21", numbers[1]),
    }
    known = {"node_engine": engine, "node_absent_nodes": [], "__node_review": {"problems": []}}
    done = {"ansible.builtin.debug": {"msg": "fits"}}
    playbook = [
        {"hosts": "all", "gather_facts": False, "vars_files": [str(ROLE / "vars/main.yml")], "tasks": [task, done]}
    ]
    return play(folder, playbook, {"cloudvip": {"children": clusters}}, **known)


def test_two_clusters_with_the_same_virtual_router_in_a_subnet_are_refused(tmp_path: Path) -> None:
    played = fit(tmp_path, "keepalived", (7, 7))

    assert not played.good
    assert "cloudvip_virtual_router_ids.main of cluster 'web' = 7" in played.output


@pytest.mark.parametrize(("engine", "numbers"), [("keepalived", (7, 8)), ("pacemaker", (7, 7))])
def test_others_fit(tmp_path: Path, engine: str, numbers: tuple[int, int]) -> None:
    played = fit(tmp_path, engine, numbers)

    assert played.good, played.output
