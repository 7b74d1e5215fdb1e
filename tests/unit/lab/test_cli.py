# SPDX-License-Identifier: GPL-3.0-or-later
"""The lab's commands never run a program outside of the lab that was named."""

from __future__ import annotations

import os
from pathlib import Path

import pytest
from typer.testing import CliRunner

from lab import cli, control


def test_nothing_runs_beside_a_lab_that_is_down(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setattr(cli, "Control", lambda: control.Control(tmp_path / "nobody.sock"))
    monkeypatch.setattr(os, "execvp", lambda *_: pytest.fail("the program reaches whoever has the lab's addresses"))
    result = CliRunner().invoke(cli.app, ["run", "--", "true"])
    assert result.exit_code == 1
    assert "run `lab up`" in result.stderr


def test_the_help_of_a_program_on_a_node_is_asked_for_in_the_lab_that_is_named(monkeypatch):
    arguments = ["--name", "other", "exec", "n1", "--", "cloudvip", "--help"]
    monkeypatch.setattr("sys.argv", ["lab", *arguments])
    entered = []

    def go(name, **_):
        entered.append(name)
        raise SystemExit

    monkeypatch.setattr(cli.network, "go", go)

    CliRunner().invoke(cli.app, arguments)

    assert entered == ["other"]
