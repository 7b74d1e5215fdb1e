# SPDX-License-Identifier: GPL-3.0-or-later
"""A build of a node image leaves the other processes of the machine alone."""

import os

import pytest

from lab.nodes import image
from tests.unit.lab.nodes.test_image import ORACLE, ca

__all__ = ["ca"]
pytestmark = pytest.mark.root

BUILDS = {
    "debian": lambda ca: image.build("bookworm", "name", ca),
    "base image": lambda ca: image.build(ORACLE, "name", ca),
    "preinstalled": lambda _: image.build_preinstalled("name"),
}


@pytest.mark.parametrize("build", BUILDS)
def test_the_scripts_of_packages_see_no_process_outside_of_the_build(build, ca, tmp_path, monkeypatch):
    seen = tmp_path / "seen"
    builder = f'#!/bin/sh\ncase "$*" in *--mode=root* | *" build "*) echo /proc/[0-9]* >{seen} ;; esac\n'
    for program in ("mmdebstrap", "podman"):
        (tmp_path / program).write_text(builder)
        (tmp_path / program).chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path), prepend=os.pathsep)

    BUILDS[build](ca)

    assert seen.read_text().split() == ["/proc/1"]
