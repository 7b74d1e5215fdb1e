# SPDX-License-Identifier: GPL-3.0-or-later
"""The command `up`: what the lab is made of, and when the one that is up is replaced."""

from __future__ import annotations

import contextlib
import os
from importlib import resources
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from typer.testing import CliRunner

from lab import cli, control, host, paths, topology
from lab.cloud import pki
from lab.host import HostError
from lab.nodes import image

ORACLE = image.Base("registry.example/oraclelinux:9", "0d163dfa5b98")


class Machine:
    """The machine that the lab runs on: the images it has, and what is up on it."""

    def __init__(self, monkeypatch: pytest.MonkeyPatch, state: Path) -> None:
        self.images: set[str] = set()
        self.up_with = ""
        self.cloud = ""
        self.shape = topology.load("vrouters")
        self.torn_down = 0
        self.states = {"vr1": "RUNNING", "vr2": "RUNNING"}
        keys = SimpleNamespace(ca_file=state / "ca.pem")
        monkeypatch.setattr(paths, "STATE", state)
        monkeypatch.setattr(host, "missing", lambda: None)
        monkeypatch.setattr(host, "tear_down", self.tear_down)
        monkeypatch.setattr(host, "set_up", lambda *_: None)
        monkeypatch.setattr(host, "daemon_pid", lambda: 1 if self.up_with else None)
        monkeypatch.setattr(pki, "ensure", lambda *_: keys)
        monkeypatch.setattr(image, "ensure_ssh_keys", lambda: None)
        monkeypatch.setattr(image, "pull", self.pull)
        monkeypatch.setattr(image, "tag", lambda source, _: f"node-of-{source}")
        monkeypatch.setattr(image, "exists", self.images.__contains__)
        monkeypatch.setattr(image, "build", lambda _, name, __: self.images.add(name))
        monkeypatch.setattr(cli, "_start_daemon", self.start)
        monkeypatch.setattr(cli, "_wait_for_ssh", lambda *_: None)
        control = SimpleNamespace(raw_status=self.status, status=self.status, nemesis=self.nemesis)
        monkeypatch.setattr(cli, "Control", lambda: control)

    def pull(self, reference: str) -> image.Base:
        if reference != ORACLE.reference:
            raise HostError(f"no image {reference}: podman says why")
        return ORACLE

    def tear_down(self) -> None:
        self.torn_down += 1
        self.up_with = ""

    def start(self, shape: str, nodes: int, node_image: str, cloud: str) -> None:
        assert node_image in self.images
        self.up_with, self.cloud = node_image, cloud
        # The daemon is at home in the root directory.
        with contextlib.chdir("/"):
            self.shape = topology.load(shape).with_nodes(nodes)

    def status(self) -> dict[str, Any]:
        shape = {"topology": self.shape.name, "digest": self.shape.digest, "cloud": self.cloud}
        nodes = [{"name": name, "state": state} for name, state in self.states.items()]
        return {**shape, "image": self.up_with, "ready": True, "nodes": nodes}

    def nemesis(self, act: str, node: str) -> None:
        assert act == "start"
        self.states[node] = "RUNNING"


@pytest.fixture
def machine(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> Machine:
    return Machine(monkeypatch, tmp_path)


def up(*arguments: str) -> tuple[int, str]:
    result = CliRunner().invoke(cli.app, ["up", *arguments])
    return result.exit_code, " ".join(result.output.split())


@pytest.mark.parametrize(
    ("arguments", "source"),
    [
        ((), "bookworm"),
        (("--release", "trixie"), "trixie"),
        (("--image", ORACLE.reference), ORACLE.reference),
    ],
)
def test_nodes_are_made_of_a_release_or_of_an_image(machine: Machine, arguments: tuple[str, ...], source: str) -> None:
    assert up(*arguments)[0] == 0

    assert machine.up_with == f"node-of-{source}"


def test_another_image_replaces_the_lab_and_the_same_one_does_not(machine: Machine) -> None:
    up()

    up("--image", ORACLE.reference)
    assert (machine.up_with, machine.torn_down) == (f"node-of-{ORACLE}", 2)

    up("--image", ORACLE.reference)
    assert machine.torn_down == 2

    up()
    assert (machine.up_with, machine.torn_down) == ("node-of-bookworm", 3)


def test_a_node_that_is_off_is_powered_on_and_the_lab_stays(machine: Machine) -> None:
    up()
    machine.states["vr2"] = "STOPPED"

    code, output = up()

    assert (code, machine.torn_down) == (0, 1)
    assert "power on vr2" in output
    assert "vr1" not in output
    assert set(machine.states.values()) == {"RUNNING"}


def test_without_a_cloud_the_lab_is_another_one(machine: Machine) -> None:
    up()
    up("--cloud", "none")
    assert (machine.cloud, machine.shape.name, machine.torn_down) == ("none", "lan", 2)

    up("--cloud", "none")
    assert machine.torn_down == 2

    up("--cloud", "none", "--nodes", "3")
    assert ([n.name for n in machine.shape.nodes], machine.torn_down) == (["n1", "n2", "n3"], 3)


def test_openstack_is_installed_before_its_lab_comes_up(machine: Machine, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(cli, "_install_openstack", lambda: None)
    code, output = up("--cloud", "openstack")
    assert (code, machine.cloud, machine.shape.name) == (0, "openstack", "tenancy")
    assert "Keystone and Neutron" in output


def test_a_release_and_an_image_exclude_each_other(machine: Machine) -> None:
    code, output = up("--release", "bookworm", "--image", ORACLE.reference)

    assert code == 1
    assert f"--release bookworm and --image {ORACLE.reference}" in output
    assert (machine.up_with, machine.torn_down) == ("", 0)


def test_an_image_that_cannot_be_had_leaves_the_lab_that_is_up(machine: Machine) -> None:
    up()

    code, output = up("--image", "registry.example/none:1")

    assert code == 1
    assert "no image registry.example/none:1: podman says why" in output
    assert (machine.up_with, machine.torn_down) == ("node-of-bookworm", 1)


def test_a_topology_file_is_found_from_where_one_is_and_replaces_the_lab_when_it_is_edited(
    machine: Machine, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path)
    file = Path("mine.yml")
    file.write_text(resources.files("lab.topologies").joinpath("pair.yml").read_text())

    assert up("--topology", "mine.yml")[0] == 0
    assert (machine.shape, machine.torn_down) == (topology.load("pair"), 1)

    file.write_text(f"# The same.\n{file.read_text()}")
    up("--topology", "mine.yml")
    assert machine.torn_down == 1

    file.write_text(file.read_text().replace("AD-2", "AD-3"))
    up("--topology", "mine.yml")
    assert machine.torn_down == 2


def test_a_topology_file_that_is_not_there_is_named(machine: Machine) -> None:
    code, output = up("--topology", "/nonexistent/mine.yml")

    assert (code, machine.torn_down) == (1, 0)
    assert "topology /nonexistent/mine.yml: " in output
    assert "No such file or directory" in output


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
