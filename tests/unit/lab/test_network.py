# SPDX-License-Identifier: GPL-3.0-or-later
"""The names and the network namespaces of labs that run side by side."""

from __future__ import annotations

import os

import pytest
from typer.testing import CliRunner

from lab import cli, network, paths
from lab.control import LabError
from lab.fabric import ns


@pytest.mark.parametrize("name", ["B", "lab-2", "ninechars", "ä", "b/../c"])
def test_a_lab_name_that_cannot_be_part_of_an_interface_name_is_refused(name: str) -> None:
    with pytest.raises(LabError, match=f"--name {name}: expected 1 to 8 small letters and digits"):
        network.check_name(name)


def test_the_status_of_a_lab_that_is_not_up_fails_without_creating_its_namespace(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(os, "geteuid", lambda: 0)

    result = CliRunner().invoke(cli.app, ["--name", "nosuch", "status"])

    assert result.exit_code == 1
    assert "lab nosuch is not up: run `lab --name nosuch up`" in " ".join(result.output.split())
    assert not ns.exists(paths.prefix("nosuch"))
