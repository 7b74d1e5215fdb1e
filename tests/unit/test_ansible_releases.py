# SPDX-License-Identifier: GPL-3.0-or-later
"""The releases of ansible-core that tox tests are those that the collection and the manual claim."""

import re

import pytest
import yaml

from tests.unit.interpreter import ROOT

TESTED = re.findall(r"CORE = (\S+)", (ROOT / "tox.ini").read_text())


def test_the_declared_range_of_ansible_core_is_the_tested_one():
    oldest = TESTED[0].rpartition(".")[0]
    untested = f"2.{int(TESTED[-1].split('.')[1]) + 1}"
    tested = f">={oldest}.0,<{untested}"

    assert f"ansible-core{tested}" in (ROOT / "requirements.txt").read_text().splitlines()
    assert yaml.safe_load((ROOT / "meta/runtime.yml").read_text())["requires_ansible"] == tested
    for file in ROOT.glob("roles/*/meta/main.yml"):
        assert yaml.safe_load(file.read_text())["galaxy_info"]["min_ansible_version"] == oldest


@pytest.mark.parametrize("file", ["pyproject.toml", "execution-environment.yml"])
def test_a_pinned_ansible_core_is_tested(file):
    assert re.search(r"ansible-core==([\d.]+)", (ROOT / file).read_text())[1] in TESTED


def test_the_manual_installs_no_untested_ansible_core():
    pages = [ROOT / "README.md", *ROOT.glob("docs/*.md")]

    assert [page.name for page in pages if re.search(r"pip install .*ansible-core(?!==)", page.read_text())] == []


def test_no_plugin_imports_a_private_module_of_ansible():
    private = re.compile(r"(?m)^\s*(from|import) ansible(\.\w+)*(\.| import \(?\s*)_(?!_)")

    assert [file.name for file in ROOT.glob("plugins/**/*.py") if private.search(file.read_text())] == []


def test_the_manual_lists_the_tested_releases():
    page = (ROOT / "docs/support.md").read_text()
    oldest, *_between, newest = (release.rpartition(".")[0] for release in TESTED)

    assert re.findall(r"(?m)^\| (2\.[\d.]+) \|", page) == TESTED
    assert f"ansible-core {oldest} to {newest}" in page
