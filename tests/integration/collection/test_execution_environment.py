# SPDX-License-Identifier: GPL-3.0-or-later
"""The build context that `make ee` creates for an execution environment. These tests pull no images."""

from __future__ import annotations

import shutil
import tomllib
from pathlib import Path

import pytest
import yaml

from tests.integration.collection.conftest import Package
from tests.integration.collection.package import ROOT, done, run

pytestmark = pytest.mark.slow


def test_the_build_context_has_the_collection_with_its_python_and_system_dependencies(
    installed: Package, tmp_path: Path
) -> None:
    done(run(installed.checkout, shutil.which("make") or "make", "ee"))

    # Install the collection as the generated Containerfile does.
    context = installed.checkout / ".cache" / "ee" / "context" / "_build"
    install = ("collection", "install", "--offline", "-r", "requirements.yml")
    done(run(context, "ansible-galaxy", *install, "--collections-path", tmp_path))
    needs = yaml.safe_load(done(run(tmp_path, "ansible-builder", "introspect", tmp_path)))
    found = {kind: [line.partition("  #")[0] for line in lines] for kind, lines in needs.items()}
    assert found["python"] == ["oci>=2.167.1", "openstacksdk>=4.2.0", "boto3>=1.28.0"]
    assert "oci >= 2.167.1" in (ROOT / "plugins" / "doc_fragments" / "oci.py").read_text()
    assert found["system"] == ["openssh-client [platform:dpkg]", "openssh-clients [platform:rpm]"]


def test_the_environment_has_the_tested_versions_of_ansible_core_and_ansible_runner() -> None:
    wanted = yaml.safe_load((ROOT / "execution-environment.yml").read_text())["dependencies"]
    project = tomllib.loads((ROOT / "pyproject.toml").read_text())["project"]

    assert wanted["ansible_core"]["package_pip"] in project["dependencies"]
    assert wanted["ansible_runner"]["package_pip"] in project["optional-dependencies"]["dev"]
