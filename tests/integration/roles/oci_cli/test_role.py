# SPDX-License-Identifier: GPL-3.0-or-later
"""The role `oci_cli`, run in a local directory, with a small fake wheel in place of Oracle's."""

from __future__ import annotations

import hashlib
import json
import os
import socket
import subprocess
import sys
import zipfile
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import pip
import pytest
import yaml

from tests.integration.playing import Played, play
from tests.unit.interpreter import ROOT

pytestmark = [pytest.mark.slow, pytest.mark.ansible]
PROGRAM = """
import json, os, sys


def main():
    if sys.argv[1:] == ["--version"]:
        print("{version}")
    else:
        kept = ("OCI_METADATA_BASE_URL", "OCI_CLI_FEDERATION_ENDPOINT")
        call = {{"arguments": sys.argv[1:], "environment": {{k: os.environ[k] for k in kept if k in os.environ}}}}
        with open("{calls}", "w") as file:
            json.dump(call, file)
"""
# A wrapper of Python that copies a prepared virtual environment, because `-m venv` takes seconds.
PYTHON = """#!/bin/sh
if [ "$1 $2" = "-m venv" ]; then exec cp --archive {environment} "$3"; fi
exec {python} "$@"
"""
ROLE_ALONE = [{"hosts": "all", "gather_facts": False, "roles": ["cloudvip.ha.oci_cli"]}]


@dataclass
class Node:
    """A fake node, whose files are in a directory of this machine."""

    directory: Path
    python: Path
    pins: list[str] = field(default_factory=list)

    @property
    def home(self) -> Path:
        return self.directory / "opt"

    @property
    def program(self) -> Path:
        return self.directory / "oci"

    @property
    def defaults(self) -> Path:
        return self.directory / "root/oci_cli_rc"

    @property
    def calls(self) -> Path:
        return self.directory / "calls"

    def says(self) -> str:
        return subprocess.run([self.program, "--version"], capture_output=True, text=True, check=True).stdout.strip()

    def release(self, version: str) -> None:
        """Build a wheel of this version, and pin it as the one that the role installs."""
        files = {
            "oci_cli.py": PROGRAM.format(version=version, calls=self.calls),
            f"oci_cli-{version}.dist-info/METADATA": f"Metadata-Version: 2.1\nName: oci-cli\nVersion: {version}\n",
            f"oci_cli-{version}.dist-info/WHEEL": "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n",
            f"oci_cli-{version}.dist-info/entry_points.txt": "[console_scripts]\noci = oci_cli:main\n",
        }
        record = "".join(f"{name},,\n" for name in files)
        wheel = self.directory / f"wheels/oci_cli-{version}-py3-none-any.whl"
        wheel.parent.mkdir(exist_ok=True)
        with zipfile.ZipFile(wheel, "w") as archive:
            for name, text in {**files, f"oci_cli-{version}.dist-info/RECORD": record}.items():
                archive.writestr(name, text)
        digest = hashlib.sha256(wheel.read_bytes()).hexdigest()
        self.pins = [f"oci-cli=={version} \\", f"    --hash=sha256:{digest}"]

    def play(self, *arguments: str, playbook: Any = ROLE_ALONE, **variables: Any) -> Played:
        """Play the role with these arguments of ansible-playbook, and with more variables."""
        settings = {
            "oci_cli_wheel_dir": str(self.directory / "wheels"),
            "oci_cli_python": str(self.python),
            "__oci_cli_home": str(self.home),
            "__oci_cli_link": str(self.program),
            "__oci_cli_rc_file": str(self.defaults),
            "__oci_cli_packages": [],
            "__oci_cli_pythons": [f"cpython {sys.version_info.major}.{sys.version_info.minor}"],
            "__oci_cli_megabytes": 0,
            "__oci_cli_wheels": "\n".join(self.pins),
            **variables,
        }
        return play(self.directory, playbook, "vr1,", "--connection=local", *arguments, **settings)


@pytest.fixture(scope="module")
def python(tmp_path_factory: pytest.TempPathFactory) -> Path:
    directory = tmp_path_factory.mktemp("python")
    environment, program = directory / "environment", directory / "python3"
    subprocess.run([sys.executable, "-m", "venv", "--without-pip", environment], check=True)
    # Link pip into the environment, because installing it takes seconds.
    (packages,) = environment.glob("lib/python*/site-packages")
    (packages / "pip").symlink_to(Path(pip.__file__).parent)
    program.write_text(PYTHON.format(environment=environment, python=sys.executable))
    program.chmod(0o755)
    return program


@pytest.fixture
def node(tmp_path: Path, python: Path) -> Node:
    node = Node(tmp_path, python)
    node.release("1.0")
    return node


def test_the_cli_is_installed_once_upgraded_only_with_the_right_hash_repaired_and_removed(node: Node) -> None:
    inputs = {
        "oci_cli_vnic_id": "ocid1.vnic.oc1.eu-frankfurt-1.aaaa",
        "oci_cli_endpoint": "https://192.0.2.1",
        "oci_cli_ca_bundle": "/etc/example/ca.pem",
        "oci_cli_federation_endpoint": "https://192.0.2.1/v1/x509",
        "oci_cli_metadata_url": "http://192.0.2.2/opc/v2",
        # The wheels may be below the home directory.
        "oci_cli_wheel_dir": f"~/{os.path.relpath(node.directory / 'wheels', Path.home())}",
    }
    predicted = node.play("--check", **inputs)
    assert predicted.good, predicted.output
    assert predicted.changes > 0
    assert not node.home.exists()

    first = node.play(**inputs)
    assert first.good, first.output
    assert node.says() == "1.0"
    assert list(node.home.rglob("oci_cli.*.pyc"))
    assert not list(node.home.rglob("*.whl"))
    check_that_root_acts_as_the_instance_and_one_call_has_proved_it(node)

    again = node.play(**inputs)
    assert (again.good, again.changes) == (True, 0), again.output

    node.release("1.1")
    pinned, node.pins[1] = node.pins[1], f"    --hash=sha256:{'0' * 64}"
    refused = node.play(**inputs)
    assert (refused.good, "DO NOT MATCH THE HASHES" in refused.output) == (False, True), refused.output
    assert node.says() == "1.0"

    node.pins[1] = pinned
    upgraded = node.play(**inputs)
    assert upgraded.good, upgraded.output
    assert node.says() == "1.1"
    assert len(list(node.home.iterdir())) == 1

    next(node.home.glob("*/bin/python")).unlink()
    repaired = node.play(**inputs)
    assert (repaired.good, node.says()) == (True, "1.1"), repaired.output

    removed = node.play(oci_cli_state="absent")
    assert removed.good, removed.output
    assert not any(path.exists() or path.is_symlink() for path in (node.home, node.program, node.defaults))


def check_that_root_acts_as_the_instance_and_one_call_has_proved_it(node: Node) -> None:
    settings = [s for s in node.defaults.read_text(encoding="utf-8").splitlines() if not s.startswith("#")]
    assert settings == [
        "[DEFAULT]",
        "auth = instance_principal",
        "endpoint = https://192.0.2.1",
        "cert-bundle = /etc/example/ca.pem",
    ]
    assert (node.defaults.stat().st_mode & 0o777, node.defaults.parent.stat().st_mode & 0o777) == (0o600, 0o700)
    call = json.loads(node.calls.read_text(encoding="utf-8"))
    assert call["arguments"][2:5] == ["network", "private-ip", "list"]
    assert "--vnic-id=ocid1.vnic.oc1.eu-frankfurt-1.aaaa" in call["arguments"]
    assert call["environment"] == {
        "OCI_METADATA_BASE_URL": "http://192.0.2.2/opc/v2",
        "OCI_CLI_FEDERATION_ENDPOINT": "https://192.0.2.1/v1/x509",
    }


def test_a_node_that_cannot_get_the_cli_is_refused_with_all_reasons_before_any_change(node: Node) -> None:
    node.program.write_text("#!/bin/sh\n", encoding="utf-8")
    node.defaults.parent.mkdir()
    node.defaults.write_text("[DEFAULT]\nprofile = mine\n", encoding="utf-8")
    inputs = {"oci_cli_wheel_dir": "/nonexistent", "oci_cli_index_url": "https://me:hush@index.example.org/simple"}

    refused = node.play(
        **inputs, __oci_cli_pythons=["cpython 2.7"], __oci_cli_machines=["vax"], __oci_cli_megabytes=10**9
    )

    assert not refused.good
    for problem in (
        "oci_cli_wheel_dir = '/nonexistent': expected a directory on the controller",
        "oci_cli_index_url, oci_cli_wheel_dir: expected one of them at the most",
        f"{node.defaults}: expected none, or the one of this role",
        f"{node.program}: expected nothing, or a link",
        f"oci_cli_python = '{node.python}': expected cpython 2.7; it is cpython",
        "expected vax",
        "expected 1000000000 MiB of free space",
    ):
        assert problem in refused.output
    assert not node.home.exists()
    assert "hush" not in refused.output

    assert node.play(oci_cli_state="absent").good
    assert node.defaults.exists()


def play_in_site(node, **variables):
    """Play the CLI's part of site.yml with the settings of inventory/prod, and then a stand-in for the verdict."""
    (own,) = (each for each in yaml.safe_load((ROOT / "playbooks/site.yml").read_text()) if "CLI" in each["name"])
    verdict = {"hosts": "all", "gather_facts": False, "tasks": [{"debug": {"msg": "the verdict"}}]}
    for name in ("tasks", "group_vars"):
        (node.directory / name).symlink_to(ROOT / "playbooks" / name)
    wanted = yaml.safe_load((ROOT / "inventory/prod/group_vars/all.yml").read_text()).get("cloudvip_oci_cli")
    plays = [{**own, "hosts": "all", "become": False, "environment": {"PIP_RETRIES": "0"}}, verdict]
    return node.play(playbook=plays, cloudvip_oci_cli=wanted, cloudvip_present_nodes=["vr1"], **variables)


@pytest.mark.parametrize("has_own_index", [False, True])
def test_a_node_without_a_package_source_gets_a_warning_with_the_remedy_and_the_run_continues(node, has_own_index):
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        index = f"http://me:hush@127.0.0.1:{closed.getsockname()[1]}/simple"
        sources = {"oci_cli_index_url": index, "oci_cli_wheel_dir": ""} if has_own_index else {}
        next(node.directory.glob("wheels/*")).unlink()
        played = play_in_site(node, cloudvip_cloud="oci", **sources)

    assert played.good, played.output
    warning = played.output.partition("PLAY RECAP")[2]
    for part in ("WARNING: Oracle's CLI", "oci_cli_wheel_dir", "cloudvip_oci_cli: false", "the verdict"):
        assert part in warning, played.output
    assert ("No matching distribution" in played.output) != has_own_index
    assert "hush" not in played.output
    assert list(node.home.iterdir()) == []


def test_a_cluster_outside_of_oracle_cloud_gets_no_cli(node):
    played = play_in_site(node, cloudvip_cloud="none")

    assert (played.good, played.changes) == (True, 0), played.output
