# SPDX-License-Identifier: GPL-3.0-or-later
"""The list of wheels: complete, hashed, and of the release that this repository is tested with."""

from __future__ import annotations

from functools import cache
from importlib import metadata

import pytest
from packaging.requirements import Requirement
from packaging.utils import canonicalize_name

from tests.unit.roles.oci_cli.test_wheels import listed
from tools.oci_cli_wheels import MACHINES, PYTHONS, environment, version

NODES = [(python, machine) for python in PYTHONS for machine in MACHINES]


@cache
def installed() -> list[tuple[str, str, list[str]]]:
    """The name, version and requirements of each package in this environment."""
    return [(canonicalize_name(d.name), d.version, d.requires or []) for d in metadata.distributions()]


def on_node(python: str, machine: str) -> dict[str, str]:
    """What pip installs on such a node: versions by name."""
    needed = [r for r in listed() if r.marker is None or r.marker.evaluate(environment(python, machine))]
    pins: dict[str, str] = {canonicalize_name(r.name): str(r.specifier).removeprefix("==") for r in needed}
    assert len(pins) == len(needed)
    return pins


@pytest.mark.parametrize(("python", "machine"), NODES)
@pytest.mark.slow
def test_every_node_gets_all_that_the_tested_release_needs(python: str, machine: str) -> None:
    pins = on_node(python, machine)

    assert pins["oci-cli"] == version()
    # What a package needs is known where the release that is installed here is the one of the list.
    known = {name: needs for name, release, needs in installed() if pins.get(name) == release}
    assert known.keys() >= {"oci", "oci-cli"}
    for name, needs in known.items():
        for need in map(Requirement, needs):
            if need.marker is None or need.marker.evaluate({**environment(python, machine), "extra": ""}):
                assert pins.get(canonicalize_name(need.name), "") in need.specifier, f"{name} needs {need}"
