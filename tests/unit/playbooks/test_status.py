# SPDX-License-Identifier: GPL-3.0-or-later
"""What the playbook status says of a cluster that does not answer."""

from __future__ import annotations

import json
import re
import shlex
from pathlib import Path

import pytest

from tests.unit.interpreter import ROOT
from tests.unit.playing import play
from tests.unit.plugins.plugin_utils._reports.test_verdict import node

HOSTS = """
cloudvip:
  children:
    web:
      hosts:
        # Nobody listens there.
        a: {ansible_host: 127.0.0.1, ansible_port: 1}
        b: {ansible_host: 127.0.0.1, ansible_port: 1}
"""


def test_nodes_that_do_not_answer_are_shown_and_no_success(tmp_path: Path) -> None:
    inventory = tmp_path / "hosts.yml"
    inventory.write_text(HOSTS)

    played = play(tmp_path, ROOT / "playbooks/status.yml", inventory)

    assert played.returncode == 2, played.output
    assert "CLUSTER  VIP  ADDRESS  NODE  SINCE" in played.output
    assert re.search(r"^a: .*Connection refused$", played.output, re.MULTILINE), played.output
    assert played.output.rstrip().endswith("No node of cluster 'web' has said where the VIPs are.")


@pytest.mark.parametrize(
    ("is_served", "code", "last"), [(True, 0, "All is well"), (False, 2, "Cluster 'web' does not")]
)
def test_the_exit_status_says_what_the_last_line_says(tmp_path: Path, is_served: bool, code: int, last: str) -> None:
    for name, status in {"a": node(holds=is_served), "b": node()}.items():
        # In place of Python, so that it answers for the module that would run the command.
        result = json.dumps({"rc": 0, "stdout": json.dumps(status)})
        (tmp_path / name).write_text(f"#!/bin/sh\nprintf %s {shlex.quote(result)}\n")
        (tmp_path / name).chmod(0o755)
    inventory = {"cloudvip": {"children": {"web": {"hosts": {"a": {}, "b": {}}}}}}
    local = {"ansible_become": False, "ansible_python_interpreter": f"{tmp_path}/{{{{ inventory_hostname }}}}"}

    played = play(tmp_path, ROOT / "playbooks/status.yml", inventory, "--connection=local", **local)

    assert played.returncode == code, played.output
    assert played.output.splitlines()[-1].startswith(last), played.output


@pytest.mark.parametrize(("silent_rounds", "code", "last"), [(1, 0, "All is well"), (9, 2, "Cluster 'web' cannot")])
def test_a_run_waits_for_a_node_until_the_deadline(tmp_path: Path, silent_rounds: int, code: int, last: str) -> None:
    for name, status in {"a": node(holds=True), "b": node()}.items():
        result, asked = json.dumps({"rc": 0, "stdout": json.dumps(status)}), tmp_path / f"{name}.asked"
        silence = f"echo >> {asked}; test $(wc -l < {asked}) -gt {silent_rounds} || exit 1" if name == "b" else ""
        (tmp_path / name).write_text(f"#!/bin/sh\n{silence}\nprintf %s {shlex.quote(result)}\n")
        (tmp_path / name).chmod(0o755)
    plays = [
        {"hosts": "all", "gather_facts": False, "tasks": [{"import_tasks": f"{ROOT}/playbooks/tasks/verdict.yml"}]}
    ]
    cluster = {"cloudvip_cluster": "web", "cloudvip_nodes": ["a", "b"], "cloudvip_present_nodes": ["a", "b"]}
    local = {"ansible_become": False, "ansible_python_interpreter": f"{tmp_path}/{{{{ inventory_hostname }}}}"}

    played = play(tmp_path, plays, "a,b", "--connection=local", verdict_timeout=3 if code else 120, **cluster, **local)

    assert played.returncode == code, played.output
    assert "Waiting, 0 of at most" in played.output
    assert played.output.splitlines()[-1].startswith(last), played.output
    assert code or (tmp_path / "b.asked").read_text() == "\n\n"


@pytest.mark.parametrize("playbook", ["status", "history"])
def test_check_mode_asks_the_nodes_too(tmp_path: Path, playbook: str) -> None:
    inventory = tmp_path / "hosts.yml"
    inventory.write_text(HOSTS.replace("ansible_port: 1", "ansible_connection: local, ansible_become: false"))

    played = play(tmp_path, ROOT / f"playbooks/{playbook}.yml", inventory, "--check")

    # This machine has no such program, which only a run of it can tell.
    assert re.search("^a: (Error executing command|.*No such file)", played.output, re.MULTILINE), played.output
