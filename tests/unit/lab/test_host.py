# SPDX-License-Identifier: GPL-3.0-or-later
"""The lab's clean-up of the host and the errors in its daemon's log, tested in a temporary directory."""

from __future__ import annotations

from pathlib import Path

import pytest

from lab import host, paths


@pytest.mark.parametrize("place", [".", "cpu"])
def test_the_cgroups_of_the_nodes_are_removed_with_cgroup_v1_and_v2(tmp_path: Path, place: str) -> None:
    (tmp_path / place / paths.PREFIX / "libpod-1/init.scope").mkdir(parents=True)
    (tmp_path / place / f"system.slice/{paths.PREFIX}.service").mkdir(parents=True)

    host.remove_cgroups(tmp_path)

    assert [path.name for path in (tmp_path / place).iterdir()] == ["system.slice"]


def test_the_errors_and_the_last_line_of_a_traceback_are_extracted_from_the_daemons_log(tmp_path):
    log, at = tmp_path / "server.log", "2026-01-02 03:04:05,678"
    crash = 'Traceback (most recent call last):\n  File "x.py", line 1\nOSError: address in use\n'
    log.write_text(f"{at} INFO lab: built\n{at} ERROR lab: boot failed\n{crash}{at} INFO lab: shutting down\n")
    assert host.logged_errors(log).splitlines() == ["lab: boot failed", "  OSError: address in use"]

    log.write_text(crash)
    assert host.logged_errors(log).endswith("OSError: address in use")
