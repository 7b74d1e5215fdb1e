# SPDX-License-Identifier: GPL-3.0-or-later
"""The list of wheels: complete, hashed, and of the release that this repository is tested with."""

from __future__ import annotations

import re
from functools import cache
from pathlib import Path
from typing import Any

import pytest
import yaml
from packaging.requirements import Requirement

from tools.oci_cli_wheels import MACHINES, PYTHONS, WHEELS, requirements

ROLE = Path(__file__).parents[4] / "roles/oci_cli"
PIN = re.compile(r"^(?P<pin>\S.*?)(?P<hashes>(?: \\\n    --hash=sha256:[0-9a-f]{64})+)\n", re.MULTILINE)


@cache
def listed() -> list[Requirement]:
    return [Requirement(found["pin"]) for found in PIN.finditer(WHEELS.read_text(encoding="utf-8"))]


def test_the_requirements_file_has_only_pinned_versions_with_hashes() -> None:
    rest = PIN.sub("", WHEELS.read_text(encoding="utf-8"))

    assert [line for line in rest.splitlines() if not line.startswith("#")] == []
    assert all(str(r.specifier).startswith("==") for r in listed())


def test_the_role_supports_the_same_pythons_and_architectures_as_its_requirements_file() -> None:
    constants = yaml.safe_load((ROLE / "vars/main.yml").read_text(encoding="utf-8"))

    assert constants["__oci_cli_pythons"] == [f"cpython {python.rpartition('.')[0]}" for python in PYTHONS]
    assert constants["__oci_cli_machines"] == list(MACHINES)


def package(*wheels: str, marker: str = "") -> dict[str, Any]:
    """Return a package as uv resolves it. The hash of each wheel is its index."""
    files = [{"url": f"https://example.org/{w}", "hashes": {"sha256": str(n)}} for n, w in enumerate(wheels)]
    return {"name": "example", "version": "1.0", "wheels": files} | ({"marker": marker} if marker else {})


def test_wheels_for_unsupported_platforms_are_left_out_of_the_requirements_file() -> None:
    found = requirements(
        [
            package("example-1.0-py3-none-any.whl", marker="sys_platform == 'win32'"),
            package(
                "example-1.0-cp313-cp313-win_amd64.whl",
                "example-1.0-cp313-cp313-musllinux_1_2_x86_64.whl",
                "example-1.0-cp313-cp313t-manylinux_2_28_x86_64.whl",
                "example-1.0-cp313-cp313-manylinux2014_x86_64.manylinux_2_17_x86_64.whl",
                "example-1.0-cp39-abi3-manylinux_2_34_aarch64.whl",
                marker="python_full_version >= '3.13'",
            ),
        ]
    )

    assert list(found) == [
        "example==1.0 ; python_full_version >= '3.13' \\\n    --hash=sha256:3 \\\n    --hash=sha256:4",
    ]


def test_a_python_package_without_a_wheel_for_some_supported_platform_is_refused() -> None:
    wheels = [f"example-1.0-cp39-abi3-manylinux_2_17_{machine}.whl" for machine in ("x86_64", "ppc64le")]

    with pytest.raises(ValueError, match=r"^example 1\.0: no wheel for Python 3\.9\.2 on aarch64$"):
        list(requirements([package(*wheels)]))
