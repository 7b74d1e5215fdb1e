# SPDX-License-Identifier: GPL-3.0-or-later
"""The module node_info lists only packages, units and files that need no repair, because roles skip those."""

from __future__ import annotations

import os
from pathlib import Path

import pytest
from ansible_collections.cloudvip.ha.plugins.modules import node_info

from tests.unit.plugins.modules.conftest import Run


@pytest.fixture(autouse=True)
def node(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Put fake programs and apt's state files into the test's directory."""
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    monkeypatch.setattr(node_info, "APT", tmp_path)
    for name in ("systemctl", "rpm"):
        program(tmp_path / name, "")


def program(path: Path, output: str, status: int = 0) -> None:
    path.write_text(f"#!/bin/sh\necho '{output}'\nexit {status}\n")
    path.chmod(0o755)


def test_apt_packages_are_listed_only_if_fully_installed_and_not_marked_automatic(tmp_path: Path, run: Run) -> None:
    states = {
        "corosync": "install ok installed",
        "pacemaker": "hold ok installed",
        "pcs": "deinstall ok config-files",
        "chrony": "install ok half-installed",
        "procps": "install reinstreq installed",
        "openssl": "install ok installed",
    }
    program(tmp_path / "dpkg-query", "\n".join(map(" ".join, states.items())))
    marks = "Package: openssl\nAuto-Installed: 1\n\nPackage: corosync\nAuto-Installed: 0\n\n"
    (tmp_path / "extended_states").write_text(marks)

    assert run(node_info.main, package_manager="apt")["packages"] == ["corosync", "pacemaker"]


@pytest.mark.parametrize(("status", "packages"), [(0, ["corosync", "pcs"]), (1, [])])
def test_the_packages_from_rpm_are_listed_unless_rpm_fails(
    tmp_path: Path, run: Run, status: int, packages: list[str]
) -> None:
    program(tmp_path / "rpm", "corosync\npcs", status)

    assert run(node_info.main, package_manager="dnf")["packages"] == packages


def test_an_empty_apt_lists_directory_has_no_age(tmp_path: Path) -> None:
    (tmp_path / "lists").mkdir()
    assert node_info.lists_age(tmp_path, 1000) is None

    (tmp_path / "lists/example_Packages.lz4").touch()
    os.utime(tmp_path / "lists", (400, 400))
    assert node_info.lists_age(tmp_path, 1000) == 600


def test_a_systemd_unit_counts_as_started_or_stopped_only_if_a_reboot_would_keep_that_state(
    tmp_path: Path, run: Run
) -> None:
    states = {
        "missing": ("inactive", ""),
        "on": ("active", "enabled"),
        "off": ("inactive", "disabled"),
        "by-hand": ("active", "disabled"),
        "until-boot": ("active", "enabled-runtime"),
        "failed": ("failed", "enabled"),
    }
    program(tmp_path / "systemctl", "\n\n".join(f"ActiveState={a}\nUnitFileState={b}" for a, b in states.values()))

    found = run(node_info.main, package_manager="apt", units=list(states))

    assert (found["started"], found["stopped"]) == (["on"], ["off"])
    assert found["states"] == {unit: active for unit, (active, _) in states.items()}


def test_units_have_no_state_if_systemd_does_not_answer(tmp_path: Path, run: Run) -> None:
    program(tmp_path / "systemctl", "ActiveState=inactive", 1)

    assert run(node_info.main, units=["corosync.service"])["states"] == {}


def test_only_the_text_of_a_file_that_every_user_may_read_is_returned(tmp_path: Path) -> None:
    for name, mode in (("public", 0o644), ("private", 0o640)):
        (tmp_path / name).write_bytes(b"Andr\xe9")
        (tmp_path / name).chmod(mode)

    texts = node_info.public_texts([str(tmp_path / name) for name in ("public", "private", "missing")])

    assert texts == {str(tmp_path / "public"): "Andr\ufffd"}
