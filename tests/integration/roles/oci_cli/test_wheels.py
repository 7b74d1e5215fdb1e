# SPDX-License-Identifier: GPL-3.0-or-later
"""The pinned wheels of Oracle's CLI are complete, and are those of the tested release."""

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
    """Return the version of each package that pip installs for this Python and architecture."""
    needed = [r for r in listed() if r.marker is None or r.marker.evaluate(environment(python, machine))]
    pins: dict[str, str] = {canonicalize_name(r.name): str(r.specifier).removeprefix("==") for r in needed}
    assert len(pins) == len(needed)
    return pins


@pytest.mark.parametrize(("python", "machine"), NODES)
@pytest.mark.slow
def test_the_pins_satisfy_the_clis_requirements_for_every_python_and_architecture(python: str, machine: str) -> None:
    pins = on_node(python, machine)

    assert pins["oci-cli"] == version()
    # A package's requirements are known only if this environment has the pinned version of it.
    known = {name: needs for name, release, needs in installed() if pins.get(name) == release}
    assert known.keys() >= {"oci", "oci-cli"}
    for name, needs in known.items():
        for need in map(Requirement, needs):
            if need.marker is None or need.marker.evaluate({**environment(python, machine), "extra": ""}):
                assert pins.get(canonicalize_name(need.name), "") in need.specifier, f"{name} needs {need}"
