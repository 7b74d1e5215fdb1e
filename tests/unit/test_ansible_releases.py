# SPDX-License-Identifier: GPL-3.0-or-later
"""The releases of ansible-core that tox tests are those that the collection and the manual claim."""

import re

import yaml

from tests.unit.interpreter import ROOT

TESTED = re.findall(r"CORE = (\S+)", (ROOT / "tox.ini").read_text())


def test_the_oldest_tested_ansible_core_is_the_declared_minimum():
    oldest = TESTED[0].rpartition(".")[0]

    assert yaml.safe_load((ROOT / "meta/runtime.yml").read_text())["requires_ansible"] == f">={oldest}.0"
    for file in ROOT.glob("roles/*/meta/main.yml"):
        assert yaml.safe_load(file.read_text())["galaxy_info"]["min_ansible_version"] == oldest


def test_the_ansible_core_pinned_for_development_is_tested():
    assert re.search(r"ansible-core==([\d.]+)", (ROOT / "pyproject.toml").read_text())[1] in TESTED


def test_the_manual_lists_the_tested_releases():
    assert re.findall(r"(?m)^\| (2\.[\d.]+) \|", (ROOT / "docs/support.md").read_text()) == TESTED
