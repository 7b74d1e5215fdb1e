# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of a node's update, run against fake nodes."""

from __future__ import annotations

import subprocess
import sys

import pytest
import yaml

from tests.integration.playing import play
from tests.unit.interpreter import ROOT

pytestmark = pytest.mark.ansible
TASKS = ROOT / "playbooks/tasks"
# This script replaces Python: it returns a result for each module, and logs the calls. Node b holds the group, and node
# a holds it from the second poll on.
NODE = """#!{python} -IS
import ast, json, pathlib, re, sys
me, source = pathlib.Path(sys.argv[0]), sys.stdin.read()
module = re.search(r"modules[.](\\w+)['\\"]", source)[1]
arguments = json.loads(ast.literal_eval(re.search("'{{.ANSIBLE_MODULE_ARGS.*}}'", source)[0]))["ANSIBLE_MODULE_ARGS"]
call, calls = " ".join(arguments.get("argv") or [module]), me.with_name("calls")
holder = "a" if calls.read_text().count("a: handover_info") > 0 else "b"
groups = {{"main": {{"claimed": me.name == holder}}}}
output = {{"status": {{"engine": "pacemaker", "reasons": [], "maintenance": None, "groups": groups}}}}
with calls.open("a") as file:
    print(f"{{me.name}}: {{call}}", file=file)
print(json.dumps({{
    "rc": 0, "stdout": next((json.dumps(output[word]) for word in call.split() if word in output), ""),
    "groups": groups,
    "states": {{"corosync.service": "active"}}, "started": ["corosync.service"], "ansible_facts": {{"pkg_mgr": "apt"}},
}}))
"""


def update(tmp_path, node=NODE):
    (tmp_path / "calls").touch()
    for name in "abc":
        (tmp_path / name).write_text(node.format(python=sys.executable))
        (tmp_path / name).chmod(0o755)
    plays = [{"hosts": "b", "gather_facts": False, "tasks": [{"import_tasks": str(TASKS / "update_node.yml")}]}]
    interpreter = f"{tmp_path}/{{{{ handover_node | default('b') }}}}"

    return play(
        tmp_path,
        plays,
        "a,b,c",
        "--connection=local",
        update_planned={"order": ["a", "b", "c"], "reason": "update.yml"},
        cloudvip_cluster="web",
        cloudvip_nodes=["a", "b", "c"],
        cloudvip_present_nodes=["a", "b", "c"],
        ansible_python_interpreter=interpreter,
    )


def test_a_node_that_refuses_to_end_its_maintenance_stays_out_of_service(tmp_path):
    refusal = '**({{"rc": 4, "failed": True, "stderr": "ens5 is missing"}} if call.endswith(" off") else {{}}),'

    played = update(tmp_path, NODE.replace("\n}}))", refusal + "\n}}))"))

    assert not played.good
    assert "ens5 is missing. b is out of service" in played.output


def test_an_update_stops_corosync_after_the_vips_have_moved_and_then_ends_the_maintenance(tmp_path):
    played = update(tmp_path)

    assert played.good, played.output
    assert (tmp_path / "calls").read_text().replace("b: ", "").splitlines() == [
        "/usr/sbin/cloudvip status --json",
        "node_info",
        "/usr/sbin/cloudvip maintenance on --reason=update.yml --prefer a",
        *["a: handover_info", "handover_info", "c: handover_info"] * 2,
        "systemctl disable corosync.service",
        "systemctl stop corosync.service",
        "apt",
        # This command checks whether a reboot is required.
        "command",
        "/usr/sbin/cloudvip maintenance off",
        "/usr/sbin/cloudvip status --json",
    ]


def test_a_node_that_an_interrupted_update_has_left_in_maintenance_waits_for_no_handover(tmp_path):
    left = '"maintenance": {{"reason": "update.yml"}}, "groups": {{}}'

    played = update(tmp_path, NODE.replace('"maintenance": None, "groups": groups', left))

    assert played.good, played.output
    assert "handover_info" not in (tmp_path / "calls").read_text()


def test_the_reboot_comes_after_the_packages_and_before_the_return_to_service():
    """The fake node never needs a reboot, so this test reads the order of the tasks from the file."""
    text = (TASKS / "update_node.yml").read_text()

    assert text.index("packages.yml") < text.index("ansible.builtin.reboot:") < text.index("handover_planned.resume")


@pytest.mark.parametrize(
    ("status", "said", "reason"),
    [
        (0, "No core libraries or services have been updated since boot-up.\nReboot should not be necessary.", ""),
        (1, "  * kernel\n\nReboot is required to fully utilize these updates.", "dnf asks for it\n"),
        (1, "No such command: needs-restarting.", None),
        (0, "", None),
    ],
)
def test_the_reboot_check_fails_unless_dnf_gives_a_clear_answer(tmp_path, status, said, reason):
    (tmp_path / "dnf").write_text(f"#!/bin/sh\necho '{said}'\nexit {status}\n")
    (tmp_path / "dnf").chmod(0o755)
    (script,) = (
        task["ansible.builtin.shell"]["cmd"] for task in yaml.safe_load((TASKS / "reboot_reason.yml").read_text())
    )

    done = subprocess.run(
        ["/bin/sh", "-c", script], env={"PATH": str(tmp_path)}, capture_output=True, text=True, check=False
    )

    assert (done.returncode, done.stdout) == ((1, "") if reason is None else (0, reason))
    assert reason is not None or said in done.stderr
