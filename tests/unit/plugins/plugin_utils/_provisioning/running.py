# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the collection's modules in the test's process, in place of Ansible."""

from __future__ import annotations

import contextlib
import importlib
import io
import json
import os
from collections.abc import Mapping
from typing import Any
from unittest import mock

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._provisioning.objects import CloudObjects

from tests.unit.plugins.conftest import give

# The steps of a cloud's role, keyed by the entry point that runs them. `main` runs `plan` first.
STEPS = {
    "members": CloudObjects.check_cloud_members,
    "examine": CloudObjects.examine,
    "plan": CloudObjects.plan_cloud_objects,
    "main": CloudObjects.create_cloud_objects,
    "routes": CloudObjects.create_cloud_routes,
    "references": CloudObjects.create_cloud_references,
    "absent": CloudObjects.delete_absent_cloud_objects,
    "removable": CloudObjects.check_cloud_teardown,
    "remove": CloudObjects.delete_all_cloud_objects,
}


def run_module(name: str, options: Mapping[str, Any], check: bool) -> dict[str, Any]:
    module = importlib.import_module(f"ansible_collections.cloudvip.ha.plugins.modules.{name}")
    # The host's environment must not redirect an SDK to another endpoint.
    environment = {key: value for key, value in os.environ.items() if not key.startswith(("OCI_", "OS_"))}
    with (
        pytest.MonkeyPatch.context() as patch,
        mock.patch.dict(os.environ, environment, clear=True),
        contextlib.redirect_stdout(io.StringIO()) as printed,
    ):
        give(patch, {**options, "_ansible_check_mode": check})
        with pytest.raises(SystemExit):
            module.main()
    return json.loads(printed.getvalue())
