# SPDX-License-Identifier: GPL-3.0-or-later
"""A node tries health checks before they take effect, and refuses scripts that others than root could change."""

from __future__ import annotations

import base64
import json
import os
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent.check_trial import packed_code
from cloudvip.base.config import Reader
from cloudvip.base.state import State
from cloudvip.core.checks import LOCKED_OUT, load, parse, run_checks_as_user
from cloudvip_check_trial.script_permissions import problem
from cloudvip_check_trial.trial import CheckTrial

from tests.unit.agent.health_checks import script

NOBODY = 65534


@pytest.fixture
def program() -> Iterator[Path]:
    """A script that every user may run, in its own directory."""
    directory = Path(tempfile.mkdtemp(dir="/tmp"))
    directory.chmod(0o755)
    file = directory / "ready"
    file.write_text(f"#!/bin/sh\ntouch {directory}/ran\n")
    file.chmod(0o755)
    yield file
    shutil.rmtree(directory)


@pytest.mark.root
@pytest.mark.parametrize("command", ["{} --quiet", "/bin/sh -e {}", "/usr/bin/env A=/b sh {}", "/bin/sh -c '{} now'"])
def test_a_script_that_others_than_root_can_change_is_reported_as_unsafe(program: Path, command: str) -> None:
    command = command.format(program)
    assert problem(command) == ""
    program.parent.chmod(0o777)
    assert problem(command) == f"everybody may write to {program.parent}"
    program.parent.chmod(0o755)
    os.chown(program, NOBODY, 0)
    assert problem(command) == f"{program} belongs to the user nobody"


@pytest.mark.root
def test_the_safety_check_covers_symlinks_group_rights_and_missing_files_but_not_data_files(program: Path) -> None:
    link = program.with_name("link")
    link.symlink_to(f"../{program.parent.name}/ready")
    program.chmod(0o775)
    assert problem(str(link)) == ""
    os.chown(program, 0, NOBODY)

    assert f"may write to {program}, through its group" in problem(str(link))
    assert problem(f"/usr/bin/test -e {program}") == ""
    assert problem(f"{program.parent}-missing") == f"everybody may create {program.parent}-missing"


@pytest.mark.root
def test_a_world_writable_check_script_is_not_tried_as_root_but_an_already_installed_check_still_runs_it(
    program: Path, tmp_path: Path
) -> None:
    program.chmod(0o777)
    check = script("ready", str(program))

    assert list(CheckTrial("root", [check], [], State(str(tmp_path))).before()["unsafe"]) == ["ready"]
    assert not program.with_name("ran").exists()
    assert CheckTrial("keepalived_script", [check], [], State(str(tmp_path))).before()["unsafe"] == {}
    assert run_checks_as_user([parse(Reader(check, "check"))]) == {}


@pytest.mark.root
def test_health_checks_still_run_if_the_installed_cloudvip_command_is_too_old_for_the_new_options(program, tmp_path):
    program.write_text("#!/bin/sh\necho 'cloudvip: error: unrecognized arguments: --json --file' >&2\nexit 2\n")
    file = tmp_path / "checks.json"
    file.write_text(json.dumps({"user": "nobody", "checks": [script("up", "/bin/true"), script("down", "/bin/false")]}))
    # As on a node, the checks' user cannot import from the trial's archive.
    (tmp_path / "trial.zip").write_bytes(base64.b64decode(packed_code()))
    tmp_path.chmod(0o700)
    code = (
        "import sys; sys.path.insert(0, 'trial.zip'); from cloudvip.core import checks;"
        f"checks.PROGRAM = '{program}'; print(*checks.run_checks_as_user(checks.load('checks.json')))"
    )

    assert subprocess.check_output([sys.executable, "-IS", "-c", code], cwd=tmp_path, text=True) == "down\n"


@pytest.mark.root
def test_health_checks_run_through_the_installed_cloudvip_command_as_their_configured_user(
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
