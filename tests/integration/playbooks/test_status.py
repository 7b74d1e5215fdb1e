# SPDX-License-Identifier: GPL-3.0-or-later
"""The output and the exit status of status.yml, and of the verdict at the end of a run."""

from __future__ import annotations

import json
import re
import shlex
from pathlib import Path

import pytest
import yaml

from tests.integration.playing import play
from tests.unit.interpreter import ROOT
from tests.unit.plugins.plugin_utils._reports.test_verdict import node

pytestmark = pytest.mark.ansible
HOSTS = """
cloudvip:
  children:
    web:
      hosts:
        # Nobody listens there.
        a: {ansible_host: 127.0.0.1, ansible_port: 1}
        b: {ansible_host: 127.0.0.1, ansible_port: 1}
"""
PAIR = {"cloudvip": {"children": {"web": {"hosts": {"a": {}, "b": {}}}}}}
CLUSTER = {"cloudvip_cluster": "web", "cloudvip_nodes": ["a", "b"], "cloudvip_present_nodes": ["a", "b"]}


def test_unreachable_nodes_are_listed_and_the_playbook_fails(tmp_path: Path) -> None:
    inventory = tmp_path / "hosts.yml"
    inventory.write_text(HOSTS)

    played = play(tmp_path, ROOT / "playbooks/status.yml", inventory)

    assert played.returncode == 2, played.output
    assert "CLUSTER  VIP  ADDRESS  NODE  SINCE" in played.output
    assert re.search(r"^a: .*Connection refused$", played.output, re.MULTILINE), played.output
    assert played.output.rstrip().endswith("No node of cluster 'web' has reported where the VIPs are.")


def answering(folder: Path, **statuses: dict) -> dict:
    """Return the variables with which each node answers with its status."""
    for name, status in statuses.items():
        # This script replaces Python, and returns the result of the module that would run the command.
        result = json.dumps({"rc": 0, "stdout": json.dumps(status)})
        (folder / name).write_text(f"#!/bin/sh\nprintf %s {shlex.quote(result)}\n")
        (folder / name).chmod(0o755)
    return {"ansible_become": False, "ansible_python_interpreter": f"{folder}/{{{{ inventory_hostname }}}}"}


@pytest.mark.parametrize(
    ("is_served", "code", "last"), [(True, 0, "All is well"), (False, 2, "Cluster 'web' has no node")]
)
def test_the_exit_status_of_status_yml_agrees_with_the_verdict_in_its_last_line(
    tmp_path: Path, is_served: bool, code: int, last: str
) -> None:
    local = answering(tmp_path, a=node(holds=is_served), b=node())

    played = play(tmp_path, ROOT / "playbooks/status.yml", PAIR, "--connection=local", **local)

    assert played.returncode == code, played.output
    assert played.output.splitlines()[-1].startswith(last), played.output


def test_a_run_fails_if_it_leaves_no_node_to_take_over(tmp_path: Path) -> None:
    local = answering(tmp_path, a=node(holds=True), b=node(kind="", temporary=False))
    plays = [each for each in yaml.safe_load((ROOT / "playbooks/site.yml").read_text()) if "readiness" in each["name"]]
    for folder in ("tasks", "group_vars"):
        (tmp_path / folder).symlink_to(ROOT / "playbooks" / folder)

    played = play(tmp_path, plays, PAIR, "--connection=local", **CLUSTER, **local)

    assert (played.returncode, "Cluster 'web' cannot fail over" in played.output) == (2, True), played.output


@pytest.mark.parametrize(("silent_rounds", "code", "last"), [(1, 0, "All is well"), (9, 2, "Cluster 'web' cannot")])
def test_the_final_health_verdict_waits_for_a_silent_node_until_verdict_timeout(
    tmp_path: Path, silent_rounds: int, code: int, last: str
) -> None:
    for name, status in {"a": node(holds=True), "b": node()}.items():
        result, asked = json.dumps({"rc": 0, "stdout": json.dumps(status)}), tmp_path / f"{name}.asked"
        silence = f"echo >> {asked}; test $(wc -l < {asked}) -gt {silent_rounds} || exit 1" if name == "b" else ""
        (tmp_path / name).write_text(f"#!/bin/sh\n{silence}\nprintf %s {shlex.quote(result)}\n")
        (tmp_path / name).chmod(0o755)
    plays = [
        {"hosts": "all", "gather_facts": False, "tasks": [{"import_tasks": f"{ROOT}/playbooks/tasks/verdict.yml"}]}
    ]
    local = {"ansible_become": False, "ansible_python_interpreter": f"{tmp_path}/{{{{ inventory_hostname }}}}"}

    played = play(tmp_path, plays, "a,b", "--connection=local", verdict_timeout=3 if code else 120, **CLUSTER, **local)

    assert played.returncode == code, played.output
    assert "Waiting, 0 of at most" in played.output
    assert played.output.splitlines()[-1].startswith(last), played.output
    assert code or (tmp_path / "b.asked").read_text() == "\n\n"


@pytest.mark.parametrize("playbook", ["status", "history"])
def test_the_nodes_are_queried_for_their_state_also_in_check_mode(tmp_path: Path, playbook: str) -> None:
    inventory = tmp_path / "hosts.yml"
    inventory.write_text(HOSTS.replace("ansible_port: 1", "ansible_connection: local, ansible_become: false"))

    played = play(tmp_path, ROOT / f"playbooks/{playbook}.yml", inventory, "--check")

    # The agent is not installed here, so this error proves that check mode has run the command.
    assert re.search("^a: (Error executing command|.*No such file)", played.output, re.MULTILINE), played.output
