# SPDX-License-Identifier: GPL-3.0-or-later
"""What a node does with the maintenance mode of a run that has ended."""

import os
import subprocess

import pytest

from tests.unit.interpreter import ROOT

UP = 'online="true" shutdown="false" expected_up="true"'
ENDS = ["crm_attribute --name maintenance-mode --id cloudvip-paused --delete"]
STOPS = ["systemctl disable pacemaker.service", "systemctl stop --no-block pacemaker.service"]


@pytest.mark.parametrize(
    ("is_paused", "peer", "calls"),
    [
        (True, UP, ENDS),
        (True, 'online="false" shutdown="false" expected_up="true"', ENDS),
        (True, 'online="true" shutdown="true" expected_up="true"', STOPS),
        (True, 'online="false" shutdown="false" expected_up="false"', STOPS),
        (False, 'online="false" shutdown="false" expected_up="false"', []),
    ],
    ids=["all run", "the peer has died", "the peer is stopping", "the peer has stopped", "the mode is not ours"],
)
def test_the_mode_ends_unless_the_run_has_begun_to_stop_pacemaker(tmp_path, is_paused, peer, calls):
    nodes = f'<node name="n1" {UP}/>\n<node name="n2" {peer}/>\n<node name="absent" expected_up="false"/>'

    assert resume(tmp_path, cibadmin="true" if is_paused else "exit 105", crm_mon=f"echo '{nodes}'") == (0, calls)


@pytest.mark.parametrize("program", ["cibadmin", "crm_mon", "crm_attribute"])
def test_a_command_that_fails_fails_the_script_so_that_the_watchdog_repeats_it(tmp_path, program):
    assert resume(tmp_path, **{program: "exit 102"}) == (102, [])


def resume(tmp_path, **stubs):
    """Run the script with these programs, and return its exit status and its changes."""
    log = 'echo "call ${0##*/} $*"'
    stubs = {"cibadmin": "true", "crm_mon": "true", "crm_attribute": log, "systemctl": log, **stubs}
    for name, text in stubs.items():
        (tmp_path / name).write_text(f"#!/bin/sh\n{text}\n")
        (tmp_path / name).chmod(0o755)

    argv = ["sh", ROOT / "roles/pacemaker/files/resume.sh", "n1", "n2"]
    done = subprocess.run(
        argv, env={"PATH": f"{tmp_path}:{os.environ['PATH']}"}, text=True, capture_output=True, check=False
    )
    calls = [line.removeprefix("call ") for line in done.stdout.splitlines() if line.startswith("call ")]
    return done.returncode, calls
