# SPDX-License-Identifier: GPL-3.0-or-later
"""Health checks that root starts run as their configured user."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from cloudvip.core.checks import load, run_checks_as_user

from tests.unit.agent.core.test_checks import patient
from tests.unit.agent.health_checks import script

__all__ = ["patient"]


@pytest.mark.root
def test_a_check_started_by_root_has_only_the_rights_of_its_configured_user(tmp_path: Path) -> None:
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
    # keepalived's user does not exist before keepalived is installed.
    file.write_text(json.dumps({"user": "not_made_yet", "checks": checks}))
    assert list(run_checks_as_user(load(str(file)))) == ["reads"]
