# SPDX-License-Identifier: GPL-3.0-or-later
"""The names of labs that stand side by side, and the network that each has of its own."""

from __future__ import annotations

import os

import pytest
from typer.testing import CliRunner

from lab import cli, network, paths
from lab.control import LabError
from lab.fabric import ns


@pytest.mark.parametrize("name", ["B", "lab-2", "ninechars", "ä", "b/../c"])
def test_a_name_that_does_not_fit_into_that_of_a_link_is_refused(name: str) -> None:
    with pytest.raises(LabError, match=f"--name {name}: expected 1 to 8 small letters and digits"):
        network.check_name(name)


def test_a_lab_that_is_not_up_is_not_made_by_looking_at_it(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(os, "geteuid", lambda: 0)

    result = CliRunner().invoke(cli.app, ["--name", "nosuch", "status"])

    assert result.exit_code == 1
    assert "lab nosuch is not up: run `lab --name nosuch up`" in " ".join(result.output.split())
    assert not ns.exists(paths.prefix("nosuch"))
