# SPDX-License-Identifier: GPL-3.0-or-later
"""Fixtures that run a module's main() as Ansible does, and return its JSON result."""

from __future__ import annotations

import json
from collections.abc import Callable
from typing import Any

import pytest
from ansible.module_utils.basic import AnsibleModule

from tests.unit.plugins.conftest import give

Run = Callable[..., dict[str, Any]]


@pytest.fixture
def run(capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch) -> Run:
    """A function that runs `main(*injected)` with module options and returns the result. `check` sets check mode."""

    def run(main: Callable[..., None], *injected: Any, check: bool = False, **options: Any) -> dict[str, Any]:
        arguments = {**options, "_ansible_check_mode": check, "_ansible_diff": True}
        give(monkeypatch, arguments)
        with pytest.raises(SystemExit) as exit_:
            main(*injected)
        answer: dict[str, Any] = json.loads(capsys.readouterr().out)
        assert bool(answer.get("failed")) == (exit_.value.code != 0)
        return answer

    return run


@pytest.fixture
def warnings(monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """The modules' warnings, captured here because results lack them once Ansible's controller code is imported."""
    texts: list[str] = []
    monkeypatch.setattr(AnsibleModule, "warn", lambda _module, text: texts.append(text))
    return texts
