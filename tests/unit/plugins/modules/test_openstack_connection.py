# SPDX-License-Identifier: GPL-3.0-or-later
"""The errors of an OpenStack module whose configuration or SDK is missing or broken."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._openstack import session
from ansible_collections.cloudvip.ha.plugins.modules.openstack_vip_info import main

from tests.unit.plugins.modules.conftest import Run

SECRET = "nobody-must-see-this"


def test_a_missing_clouds_yaml_is_reported(run: Run, tmp_path: Path) -> None:
    assert "expected a clouds.yaml" in run(main, cluster="web", config_file=str(tmp_path / "clouds.yml"))["msg"]


def test_a_syntax_error_in_clouds_yaml_is_reported_without_showing_the_password(run: Run, tmp_path: Path) -> None:
    file = tmp_path / "clouds.yaml"
    file.write_text(f"clouds:\n  mine:\n    auth: {{password: '{SECRET}}}\n")

    answer = run(main, cluster="web", config_file=str(file))

    assert f'while scanning a quoted scalar\n  in "{file}", line 3' in answer["msg"]
    assert SECRET not in json.dumps(answer)


def test_a_missing_sdk_fails_the_module_with_the_librarys_name(run: Run, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(session, "_IMPORT_ERROR", "ImportError: openstack")

    assert "Failed to import the required Python library (openstacksdk)" in run(main, cluster="web")["msg"]
