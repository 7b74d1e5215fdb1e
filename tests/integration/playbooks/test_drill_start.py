# SPDX-License-Identifier: GPL-3.0-or-later
"""The start of the playbook drill, with scripts in place of the nodes and of sudo."""

import json
import shlex
import sys

import pytest

from tests.integration.playing import play
from tests.unit.interpreter import ROOT
from tests.unit.lock_nodes import Node
from tests.unit.plugins.plugin_utils._operations.test_drill import PAIR

pytestmark = [pytest.mark.root, pytest.mark.ansible]


def script(path, text):
    path.write_text(f"#!/bin/sh\n{text}\n")
    path.chmod(0o755)
    return str(path)


def drill(folder, *arguments, confinement="", everywhere=None, **variables):
    """Play the drill. A prober has a network of its own with only a loopback device, and sudo always fails."""
    prober = shlex.quote(f"ip link set lo up && exec {confinement} {sys.executable}")
    for name, of in PAIR.items():
        # This script replaces Python. It returns the node's canned answer to a command, and runs the prober's modules.
        script(
            folder / name,
            f"""module=$(cat)
            case $module in
            *ansible.modules.command*) echo >> {folder}/calls; printf %s {shlex.quote(json.dumps(of["answer"]))};;
            *) printf %s "$module" | unshare --net sh -c {prober};;
            esac""",
        )
    nodes = {name: {"ansible_connection": "local", "ansible_become": False} for name in PAIR}
    for name, variables_of_node in nodes.items():
        variables_of_node["ansible_shell_executable"] = str(Node(folder / "roots" / name).shell)
    shared = {
        "ansible_become_exe": script(folder / "sudo", "echo sudo was used >&2; exit 1"),
        # This script replaces ssh, and runs the remote command locally.
        "ansible_ssh_executable": script(folder / "ssh", 'for last; do :; done; exec sh -c "$last"'),
        **(everywhere or {}),
    }
    others = {"bastion": {}, "laptop": {"ansible_connection": "local"}}
    inventory = {"all": {"vars": shared, "hosts": others}, "cloudvip": {"children": {"web": {"hosts": nodes}}}}
    python = {"ansible_python_interpreter": f"{folder}/{{{{ inventory_hostname }}}}"}
    return play(folder, ROOT / "playbooks/drill.yml", inventory, *arguments, **python, **variables)


@pytest.mark.parametrize(
    ("prober", "by_option", "uses_sudo"),
    [("localhost", False, False), ("laptop", True, False), ("bastion", False, True), ("bastion", True, True)],
)
def test_only_a_prober_on_another_machine_uses_sudo(tmp_path, prober, by_option, uses_sudo):
    option, variable = (["--become"], {}) if by_option else ([], {"ansible_become": True})

    played = drill(tmp_path, "--check", *option, everywhere=variable, drill_prober=prober)

    assert ("sudo was used" in played.output, played.good) == (uses_sudo, not uses_sudo), played.output


def test_a_prober_that_cannot_ping_stops_the_drill_before_anything_else(tmp_path):
    played = drill(tmp_path, confinement="setpriv --bounding-set=-net_raw --inh-caps=-net_raw")

    assert played.returncode != 0
    assert "net.ipv4.ping_group_range" in played.output, played.output
    # Each node was only examined, and asked for its status.
    assert (tmp_path / "calls").read_text() == "\n" * 2 * len(PAIR)
