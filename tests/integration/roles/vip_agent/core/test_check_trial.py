# SPDX-License-Identifier: GPL-3.0-or-later
"""What a node finds out about health checks before they count."""

from __future__ import annotations

import json
import os
import shutil
import tempfile
from collections.abc import Iterator
from pathlib import Path

import pytest
from cloudvip.base.config import Reader
from cloudvip.base.state import State
from cloudvip.core.checks import LOCKED_OUT, load, parse, run_checks_as_user
from cloudvip_check_trial.script_permissions import problem
from cloudvip_check_trial.trial import CheckTrial

from tests.unit.roles.vip_agent.health_checks import script

NOBODY = 65534


@pytest.fixture
def program() -> Iterator[Path]:
    """A script that everybody may run, in a directory of its own."""
    directory = Path(tempfile.mkdtemp(dir="/tmp"))
    directory.chmod(0o755)
    file = directory / "ready"
    file.write_text(f"#!/bin/sh\ntouch {directory}/ran\n")
    file.chmod(0o755)
    yield file
    shutil.rmtree(directory)


@pytest.mark.root
@pytest.mark.parametrize("command", ["{} --quiet", "/bin/sh -e {}", "/usr/bin/env A=/b sh {}", "/bin/sh -c '{} now'"])
def test_others_than_root_must_not_be_able_to_change_a_script(program: Path, command: str) -> None:
    command = command.format(program)
    assert problem(command) == ""
    program.parent.chmod(0o777)
    assert problem(command) == f"everybody may write to {program.parent}"
    program.parent.chmod(0o755)
    os.chown(program, NOBODY, 0)
    assert problem(command) == f"{program} belongs to the user nobody"


@pytest.mark.root
def test_links_groups_and_missing_files_count_and_data_does_not(program: Path) -> None:
    link = program.with_name("link")
    link.symlink_to(f"../{program.parent.name}/ready")
    program.chmod(0o775)
    assert problem(str(link)) == ""
    os.chown(program, 0, NOBODY)

    assert f"may write to {program}, through its group" in problem(str(link))
    assert problem(f"/usr/bin/test -e {program}") == ""
    assert problem(f"{program.parent}-missing") == f"everybody may create {program.parent}-missing"


@pytest.mark.root
def test_a_trial_does_not_run_such_a_script_and_a_check_in_force_goes_on(program: Path, tmp_path: Path) -> None:
    program.chmod(0o777)
    check = script("ready", str(program))

    assert list(CheckTrial("root", [check], [], State(str(tmp_path))).before()["unsafe"]) == ["ready"]
    assert not program.with_name("ran").exists()
    assert CheckTrial("keepalived_script", [check], [], State(str(tmp_path))).before()["unsafe"] == {}
    assert run_checks_as_user([parse(Reader(check, "check"))]) == {}


@pytest.mark.root
def test_the_program_of_the_first_release_starts_although_it_cannot_try_checks(program, tmp_path, monkeypatch):
    program.write_text("#!/bin/sh\necho 'cloudvip: error: unrecognized arguments: --json --file' >&2\nexit 2\n")
    monkeypatch.setattr("cloudvip.core.checks.PROGRAM", str(program))
    file = tmp_path / "checks.json"
    file.write_text(json.dumps({"user": "nobody", "checks": [script("up", "/bin/true"), script("down", "/bin/false")]}))

    assert list(run_checks_as_user(load(str(file)))) == ["down"]


@pytest.mark.root
def test_the_user_of_the_checks_really_starts_the_program(
    program: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("cloudvip.core.checks.PROGRAM", str(program), raising=False)
    program.write_text("""#!/bin/sh\ngrep -q /bin/true "$4" && echo '{"failing": {"ready": "'$(id -un)'"}}'\n""")
    file = tmp_path / "checks.json"
    file.write_text(json.dumps({"user": "nobody", "checks": [script("ready", "/bin/true")]}))
    assert run_checks_as_user(load(str(file))) == {"ready": "nobody"}

    program.chmod(0o700)

    assert run_checks_as_user(load(str(file))) == {
        "ready": f"{LOCKED_OUT} for the user nobody: {program} cannot be run: Permission denied"
    }
