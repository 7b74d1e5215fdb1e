# SPDX-License-Identifier: GPL-3.0-or-later
"""The installed collection, without the checkout: its playbooks and its modules."""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
import yaml

from tests.integration.collection.conftest import Package
from tests.integration.collection.package import ROOT, done, run

pytestmark = [pytest.mark.slow, pytest.mark.ansible]

FILES = sorted(ROOT.glob("playbooks/*.yml"))
PLAYBOOKS = [f"cloudvip.ha.{file.stem}" for file in FILES]
EXAMPLE = "cloudvip_vips[0] (transit).address = 'CHANGE_ME_TRANSIT_ADDRESS': expected a value of your own"


def use(installed: Package, program: str, *arguments: str | Path) -> subprocess.CompletedProcess[str]:
    """Run a program of Ansible's that knows of no other collection."""
    return run(installed.directory, program, *arguments, ANSIBLE_COLLECTIONS_PATH=str(installed.collections))


def test_the_playbooks_are_found_by_their_fully_qualified_names(installed: Package) -> None:
    example = installed.root / "inventory" / "prod"

    said = done(use(installed, "ansible-playbook", "-i", example, "--list-tasks", *PLAYBOOKS))

    assert [said.count(f"playbook: {installed.root}/playbooks/{path.name}\n") for path in FILES] == [1] * len(FILES)
    assert "cloudvip.ha.node : " in said
    assert "cloudvip.ha.vip_agent : Examine | " in said


def test_ansible_runner_reports_the_refusal_of_the_examples_placeholders(installed: Package, tmp_path: Path) -> None:
    shutil.copytree(installed.root / "inventory" / "prod", tmp_path / "inventory")
    (tmp_path / "env").mkdir()
    (tmp_path / "env" / "envvars").write_text(json.dumps({"ANSIBLE_COLLECTIONS_PATH": str(installed.collections)}))

    ran = run(tmp_path, "ansible-runner", "run", tmp_path, "-p", "cloudvip.ha.site", "--ident", "it")

    artifacts = tmp_path / "artifacts" / "it"
    assert (artifacts / "status").read_text() == "failed", ran.stdout + ran.stderr
    events = [json.loads(path.read_text()) for path in (artifacts / "job_events").glob("*.json")]
    failures = [event["event_data"]["res"]["msg"] for event in events if event["event"] == "runner_on_failed"]
    assert any(EXAMPLE in failure for failure in failures)


def test_the_installed_modules_for_nodes_run_with_the_nodes_python_version(installed: Package, tmp_path: Path) -> None:
    # tox.ini sets this variable. Ansible needs the real path, and not that of a shim.
    where = [os.environ.get("NODE_PYTHON", sys.executable), "-c", "import sys; print(sys.executable)"]
    python = subprocess.check_output(where, text=True).strip()
    lib = installed.root / "agent" / "cloudvip"
    sources = {str(file.relative_to(lib.parent)): file.read_text() for file in lib.rglob("*.py")}
    (tmp_path / "sources.json").write_text(json.dumps(sources))
    # Ansible does not evaluate the result of a lookup, so braces in the sources do no harm.
    tree = f"lookup('ansible.builtin.file', '{tmp_path}/sources.json') | from_json"
    program = {"path": f"{tmp_path}/cloudvip.zip", "python": python, "sources": f"{{{{ {tree} }}}}"}
    start = f"import sys; sys.path.insert(0, '{tmp_path}/cloudvip.zip/' + sys.implementation.cache_tag)"
    tasks = [
        {"cloudvip.ha.files": {"files": [], "programs": [program]}},
        {"ansible.builtin.command": {"argv": [python, "-Ic", f"{start}; import cloudvip.cli.commands"]}},
        {"cloudvip.ha.keepalived_features": {"keywords": ["vrrp_down_timer_adverts"]}},
        {"cloudvip.ha.pacemaker_cib": {"properties": {"stonith-enabled": False}}, "check_mode": True},
        # No metadata service listens at this URL, and the module must report that with its own message.
        {"cloudvip.ha.vnic_facts": {"metadata_url": "http://127.0.0.1:1", "retries": 0}},
    ]
    play = {"hosts": "localhost", "gather_facts": False, "connection": "local", "tasks": tasks}
    (tmp_path / "play.yml").write_text(yaml.safe_dump([play]))

    played = use(installed, "ansible-playbook", tmp_path / "play.yml", "-e", f"ansible_python_interpreter={python}")

    assert "ok=4 " in played.stdout, played.stdout + played.stderr
    assert "metadata service: GET http://127.0.0.1:1/instance/: " in played.stdout
