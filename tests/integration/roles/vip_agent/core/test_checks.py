# SPDX-License-Identifier: GPL-3.0-or-later
"""Health checks on a node: what passes, and what a person reads of what does not."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from cloudvip.core.checks import load, run_checks_as_user

from tests.unit.roles.vip_agent.core.test_checks import patient
from tests.unit.roles.vip_agent.health_checks import script

__all__ = ["patient"]


@pytest.mark.root
def test_root_runs_a_check_with_the_rights_that_it_has_later(tmp_path: Path) -> None:
    secret = tmp_path / "secret"
    secret.write_text("")
    secret.chmod(0o600)
    file = tmp_path / "checks.json"
    checks = [script("reads", f"/usr/bin/cat {secret}"), script("is", "/usr/bin/test root = root")]
    file.write_text(json.dumps({"checks": checks}))
    assert run_checks_as_user(load(str(file))) == {}

    file.write_text(json.dumps({"user": "nobody", "checks": checks}))

    reasons = run_checks_as_user(load(str(file)))
    assert list(reasons) == ["reads"]
    assert "Permission denied" in reasons["reads"]
    # Before keepalived is installed, its user is not there.
    file.write_text(json.dumps({"user": "not_made_yet", "checks": checks}))
    assert list(run_checks_as_user(load(str(file)))) == ["reads"]
