# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the collection's modules in this process, as a plan's action does through Ansible."""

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

from tests.unit.plugins.conftest import give


def run_module(name: str, options: Mapping[str, Any], check: bool) -> dict[str, Any]:
    module = importlib.import_module(f"ansible_collections.cloudvip.ha.plugins.modules.{name}")
    # The host's own settings must not lead an SDK anywhere else.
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
