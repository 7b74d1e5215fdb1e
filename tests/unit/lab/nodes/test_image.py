# SPDX-License-Identifier: GPL-3.0-or-later
"""Which images of nodes are kept, and which packages the Enterprise Linux shapes have."""

from __future__ import annotations

import re
import subprocess
from collections.abc import Iterable
from pathlib import Path

import pytest
import yaml

from lab import paths
from lab.nodes import image
from tests.unit.roles.test_platform import called

ROOT = Path(__file__).parents[4]
SPEC = (ROOT / "lab/nodes/enterprise/packages.spec").read_text(encoding="utf-8")


@pytest.fixture
def ca(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """The CA of a lab that has its keys."""
    for name in ("SSH_KEY", "SSH_HOST_KEY"):
        key = tmp_path / name
        for file in (key, key.with_suffix(".pub")):
            file.write_text("key\n", encoding="ascii")
        monkeypatch.setattr(paths, name, key)
    (tmp_path / "ca.pem").write_text("ca\n", encoding="ascii")
    return tmp_path / "ca.pem"


def test_an_image_of_which_another_labs_nodes_are_made_stays(ca: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    calls: list[list[str]] = []
    old = f"{image.REPOSITORY}:bookworm-000000000000"

    def run(argv: Iterable[str], **_: object) -> subprocess.CompletedProcess[str]:
        calls.append(list(argv))
        return subprocess.CompletedProcess(list(argv), 2, "", "image is in use by a container")

    monkeypatch.setattr(image, "run", lambda *argv: subprocess.CompletedProcess(argv, 0, f"{old}\n", ""))
    monkeypatch.setattr(subprocess, "run", run)

    image.build("bookworm", image.tag("bookworm", ca), ca)
    image.remove_all()

    # Podman refuses to remove what is in use, as long as it is not forced to.
    assert calls == [["podman", "rmi", old]] * 2


def test_an_image_is_named_by_what_goes_into_it(ca: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    before = {release: image.tag(release, ca) for release in image.RELEASES}
    assert len({name.rpartition("-")[2] for name in before.values()}) == len(image.RELEASES)

    monkeypatch.setitem(image.SHAPES, "el9-shaped", image.Shape(9, "trixie"))

    assert {r for r in image.RELEASES if image.tag(r, ca) != before[r]} == {"el9-shaped"}


ORACLE = image.Base("registry.example/os/oraclelinux:9", "0d163dfa5b98")


def test_only_predecessors_of_the_same_source_are_dropped(ca: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    old, *others = (
        "localhost/cloudvip-lab:from-registry.example-os-oraclelinux-9-000000000000",
        "localhost/cloudvip-lab:from-registry.example-os-oraclelinux-9-slim-000000000000",
        "localhost/cloudvip-lab:bookworm-000000000000",
    )
    listed = "\n".join([old, *others, image.tag(ORACLE, ca)])
    dropped: list[str] = []
    monkeypatch.setattr(image, "run", lambda *argv: subprocess.CompletedProcess(argv, 0, listed, ""))
    monkeypatch.setattr(subprocess, "run", lambda argv, **_: dropped.append(argv[-1]))

    image.build(ORACLE, image.tag(ORACLE, ca), ca)

    assert dropped == [old]


def repositories(major: int) -> dict[str, str]:
    """By package of a shape the repository that has it."""
    names = re.findall(r"^%(?:shaped|stub) (\w+) (\S+)", SPEC, re.MULTILINE)
    cli = {8: "python36-oci-cli", 9: "python39-oci-cli"}
    return {
        name.replace("%{el}", str(major)).replace("%{oci_cli}", cli.get(major, "")): repository
        for repository, name in names
        if major < 10 or repository != "developer"
    }


@pytest.mark.parametrize("major", [8, 9, 10])
def test_a_shape_has_the_packages_that_the_roles_name(major: int) -> None:
    platform = ("RedHat", "OracleLinux", str(major))
    wanted = {
        *called("node", "base_packages", platform), "chrony", "firewalld", "keepalived",
        *called("pacemaker", "packages", platform), "dnf-plugins-core",
    }  # fmt: skip
    cli = yaml.safe_load((ROOT / "roles/oci_cli/vars/main.yml").read_text())["__oci_cli_package_by_platform"]
    wanted |= {cli[name]["repository"] for name in cli if name == f"OracleLinux {major}"}

    assert wanted - set(repositories(major)) == set()


@pytest.mark.parametrize("major", [8, 9, 10])
def test_pacemaker_is_in_a_repository_that_has_to_be_enabled(major: int) -> None:
    (wanted,) = called("pacemaker", "repositories", ("RedHat", "OracleLinux", str(major)))
    found = {repositories(major)[name] for name in ("corosync", "pacemaker", "pcs", "resource-agents")}

    assert {f"ol{major}_{name}" for name in found} == {wanted}
    assert re.findall(r"^  repository (\w+) 0$", SPEC, re.MULTILINE) == list(found)
