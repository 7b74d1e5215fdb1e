# SPDX-License-Identifier: GPL-3.0-or-later
"""A hook whose program would never run is refused."""

from __future__ import annotations

import subprocess
from pathlib import Path

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent import hooks as _hooks


def refusals(*commands: str) -> list[str]:
    programs = _hooks.programs([{"url": "https://hooks.example/x"}, *({"command": command} for command in commands)])
    assert "c4n4ry" not in " ".join(_hooks.command(programs))
    output = subprocess.run(_hooks.command(programs), capture_output=True, text=True, check=True).stdout
    return _hooks.problems("n1", programs, output)


@pytest.mark.root
def test_a_hook_whose_program_is_missing_is_refused_and_the_node_is_named() -> None:
    (problem,) = refusals("/bin/true", "/usr/local/bin/not-installed --key c4n4ry")

    assert "'/usr/local/bin/not-installed': expected a program that exists on n1" in problem


@pytest.mark.root
def test_a_notification_hook_that_only_root_may_execute_is_refused(tmp_path: Path) -> None:
    (tmp_path / "hook").touch(mode=0o700)

    assert "the user cloudvip-notify may run" in refusals(f"{tmp_path}/hook")[0]
