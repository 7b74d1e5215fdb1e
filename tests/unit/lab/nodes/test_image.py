# SPDX-License-Identifier: GPL-3.0-or-later
"""The contents of node images, and the removal of old images."""

from __future__ import annotations

import re
import subprocess
from collections.abc import Iterable
from pathlib import Path

import pytest
import yaml

from lab import paths
from lab.host import HostError
from lab.nodes import image
from tests.unit.roles.test_platform import called

ROOT = Path(__file__).parents[4]
SPEC = (ROOT / "lab/nodes/enterprise/packages.spec").read_text(encoding="utf-8")


@pytest.fixture
def ca(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """The path of a fake CA certificate. The fixture also creates fake SSH keys."""
    for name in ("SSH_KEY", "SSH_HOST_KEY"):
        key = tmp_path / name
        for file in (key, key.with_suffix(".pub")):
            file.write_text("key\n", encoding="ascii")
        monkeypatch.setattr(paths, name, key)
    (tmp_path / "ca.pem").write_text("ca\n", encoding="ascii")
    return tmp_path / "ca.pem"


def test_an_image_that_another_lab_uses_is_not_removed_by_force(ca: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    calls: list[list[str]] = []
    old = f"{image.REPOSITORY}:bookworm-000000000000"

    def run(argv: Iterable[str], **_: object) -> subprocess.CompletedProcess[str]:
        calls.append(list(argv))
        return subprocess.CompletedProcess(list(argv), 2, "", "image is in use by a container")

    monkeypatch.setattr(image, "run", lambda *argv: subprocess.CompletedProcess(argv, 0, f"{old}\n", ""))
    monkeypatch.setattr(subprocess, "run", run)
    monkeypatch.setattr("shutil.which", lambda program: program)

    image.build("bookworm", image.tag("bookworm", ca), ca)
    image.remove_all()

    # Without --force, Podman refuses to remove an image that is in use.
    assert calls == [["podman", "rmi", old]] * 2


def test_the_tag_of_an_image_changes_only_with_its_own_inputs(ca: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    before = {release: image.tag(release, ca) for release in image.RELEASES}
    assert len({name.rpartition("-")[2] for name in before.values()}) == len(image.RELEASES)

    monkeypatch.setitem(image.SHAPES, "el9-shaped", image.Shape(9, "trixie"))

    assert {r for r in image.RELEASES if image.tag(r, ca) != before[r]} == {"el9-shaped"}


ORACLE = image.Base("registry.example/os/oraclelinux:9", "0d163dfa5b98")


def built(source, ca, monkeypatch):
    """Build an image with fake commands, and return the build command and the files in its scratch directory."""
    calls, files = [], {}

    def run(*argv):
        calls.append(argv)
        if scratch := re.search(r"(\S*cloudvip-lab-image-\w+)", " ".join(argv)):
            found = (file for file in Path(scratch[1]).rglob("*") if file.is_file())
            files.update({str(file.relative_to(scratch[1])): file.read_text() for file in found})
        return subprocess.CompletedProcess(argv, 0, "", "")

    monkeypatch.setattr(image, "run", run)
    image.build(source, image.tag(source, ca), ca)
    return calls[0], files


@pytest.mark.parametrize(("major", "debian"), [(8, "bookworm"), (9, "bookworm"), (10, "trixie")])
def test_an_el_shaped_image_is_built_as_debian_plus_the_enterprise_script(ca, monkeypatch, major, debian):
    for release, more in ((debian, []), (f"el{major}-shaped", [f"/enterprise/build.sh {major}"])):
        command, files = built(release, ca, monkeypatch)
        assert command[-2] == debian
        assert [word.split(" sh ")[1] for word in command if "hook=chroot" in word] == ["/lab/customize.sh", *more]
    # The enterprise script runs without a network, so the Debian step has to download its packages.
    assert files["enterprise/debian-packages"] == files["lab/cached-packages"]
    assert set(re.findall(r"/(enterprise/[\w.-]+)", files["enterprise/build.sh"])) <= {*files, "enterprise/rpmbuild"}


def test_a_node_image_built_from_a_container_image_gets_the_same_packages_as_debian(ca, monkeypatch):
    bootstrap, debian = built("bookworm", ca, monkeypatch)
    command, files = built(ORACLE, ca, monkeypatch)

    assert command[command.index("--tag") + 1] == image.tag(ORACLE, ca)
    assert files["Containerfile"].startswith(f"FROM {ORACLE.id}\n")
    assert re.findall(r"sh (/lab/\S+)", files["Containerfile"]) == ["/lab/install.sh", "/lab/customize.sh"]
    used = re.findall(r"/(lab/[\w.-]+)", files["lab/install.sh"] + files["lab/customize.sh"])
    assert set(used) <= {*files, "lab/network.sh"}
    assert f"--include={','.join(files['lab/debian-packages'].split())},cloud-init" in bootstrap
    # Ubuntu 24.04 splits resource-agents into several packages, and Enterprise Linux has no crmsh.
    left_out = {*debian["lab/cached-packages"].split()} - {*files["lab/cached-packages"].split()}
    assert left_out == {"crmsh", "resource-agents"}


def test_a_node_images_tag_changes_with_its_base_images_id_and_is_short_enough_for_podman(ca):
    assert image.tag(ORACLE._replace(id="7d9002923983"), ca) != image.tag(ORACLE, ca)
    assert len(image.tag(ORACLE._replace(reference="x" * 150), ca).partition(":")[2]) < 128


def test_only_a_missing_image_is_pulled_and_a_failure_names_the_image(ca, monkeypatch):
    def run(*argv):
        if "inspect" not in argv:
            raise HostError(f"{argv[1]} refused")
        return subprocess.CompletedProcess(argv, 0, "0d16\n", "")

    monkeypatch.setattr(image, "run", run)
    monkeypatch.setattr(image, "exists", lambda name: name == "mine:1")

    assert image.pull("mine:1") == image.Base("mine:1", "0d16")
    with pytest.raises(HostError, match="no image other:1: pull refused"):
        image.pull("other:1")
    with pytest.raises(HostError, match=f"the image {ORACLE.reference} .* refused"):
        image.build(ORACLE, "name", ca)


def test_the_install_script_needs_a_package_manager_and_does_not_replace_the_images_curl(tmp_path):
    def install():
        command = ["/bin/sh", ROOT / "lab/nodes/rootfs/install.sh"]
        done = subprocess.run(command, env={"PATH": str(tmp_path)}, capture_output=True, text=True, check=False)
        return done.returncode, done.stdout + done.stderr

    assert install() == (1, "there is neither apt-get nor dnf in this image\n")
    # The package curl conflicts with curl-minimal. The fake dnf fails, which ends the script.
    for name in ("dnf", "curl"):
        (tmp_path / name).write_text('#!/bin/sh\necho "$@"\nexit 3\n')
        (tmp_path / name).chmod(0o755)
    asked = set(install()[1].split())
    assert {"install", "--assumeyes", "NetworkManager", "firewalld", "iproute", "openssh-server", "sudo"} <= asked
    assert "curl" not in asked


def test_a_build_removes_only_older_images_of_the_same_source(ca: Path, monkeypatch: pytest.MonkeyPatch) -> None:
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
    """Map each package of an EL-shaped image to the repository that provides it."""
    names = re.findall(r"^%(?:shaped|stub) (\w+) (\S+)", SPEC, re.MULTILINE)
    cli = {8: "python36-oci-cli", 9: "python39-oci-cli"}
    return {
        name.replace("%{el}", str(major)).replace("%{oci_cli}", cli.get(major, "")): repository
        for repository, name in names
        if major < 10 or repository != "developer"
    }


@pytest.mark.parametrize("major", [8, 9, 10])
def test_an_el_shaped_image_offers_all_packages_that_the_roles_install(major: int) -> None:
    platform = ("RedHat", "OracleLinux", str(major))
    wanted = {
        *called("node", "base_packages", platform), "chrony", "firewalld", "keepalived",
        *called("pacemaker", "packages", platform), "dnf-plugins-core",
    }  # fmt: skip
    cli = yaml.safe_load((ROOT / "roles/oci_cli/vars/main.yml").read_text())["__oci_cli_package_by_platform"]
    wanted |= {cli[name]["repository"] for name in cli if name == f"OracleLinux {major}"}

    assert wanted - set(repositories(major)) == set()


@pytest.mark.parametrize("major", [8, 9, 10])
def test_the_oracle_linux_imitation_has_pacemaker_in_a_repository_that_is_disabled_by_default(major: int) -> None:
    (wanted,) = called("pacemaker", "repositories", ("RedHat", "OracleLinux", str(major)))
    found = {repositories(major)[name] for name in ("corosync", "pacemaker", "pcs", "resource-agents")}

    assert {f"ol{major}_{name}" for name in found} == {wanted}
    assert re.findall(r"^  repository (\w+) 0$", SPEC, re.MULTILINE) == list(found)
