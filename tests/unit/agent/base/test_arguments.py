# SPDX-License-Identifier: GPL-3.0-or-later
"""The reason of a failed check or test goes to the journal, the CIB and the hooks, so it lacks the arguments."""

from __future__ import annotations

from pathlib import Path

import pytest
from cloudvip.core.checks import load, run_checks
from cloudvip.core.service_test import ServiceTest, run_tests

from tests.unit.agent.health_checks import script, write


def reasons(tmp_path: Path, command: str) -> list[str]:
    write(tmp_path / "checks.json", script("a", command, timeout=10))
    checks = load(str(tmp_path / "checks.json"))
    return [run_checks(checks)["a"], run_tests({"a": ServiceTest(command)})["a"]]


@pytest.mark.parametrize(
    "argument", ["-pWORD", "--password=WORD", "-a WORD", "db://me:WORD@host/a", "'a WORD'", "WORDé"]
)
@pytest.mark.parametrize("output", ['"$@"', "denied: WORD."])
def test_a_password_that_the_program_repeats_is_masked(tmp_path: Path, argument: str, output: str) -> None:
    program = tmp_path / "ask"
    program.write_text(f"#!/bin/sh\necho {output.replace('WORD', 'WORDé' if 'é' in argument else 'WORD')}; exit 3\n")
    program.chmod(0o755)

    for command in (f"{program} {argument}", f'/bin/sh -c "{program} {argument}"'):
        for reason in reasons(tmp_path, command):
            assert "failed with status 3: " in reason
            assert "WORD" not in reason


@pytest.mark.parametrize(
    ("command", "kept"),
    [
        ("/bin/cat /etc/no/such/file", "/etc/no/such/file: No such file"),
        ("/bin/cat --bogus", "'--bogus'"),
        ("/bin/cat 192.0.2.1:8080", "8080"),
        ("/bin/sh -c 'blocker status | grep Enabled'", "blocker: "),
    ],
)
def test_paths_options_and_missing_programs_stay_readable(tmp_path: Path, command: str, kept: str) -> None:
    assert all(kept in reason for reason in reasons(tmp_path, command))
