# SPDX-License-Identifier: GPL-3.0-or-later
"""The molecule scenarios run all their playbooks and tests. Molecule skips a missing file and reports success."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from functools import cached_property
from pathlib import Path
from typing import Any

import pytest
import yaml

ROOT = Path(__file__).parents[2]
BASE = ROOT / "extensions/molecule/config.yml"
# These actions run the playbook of another action.
PLAYED_BY = {"check": "converge", "idempotence": "converge"}
ACTIONS = {"cleanup", "converge", "create", "destroy", "prepare", "side_effect"}


def merged(base: Mapping[str, Any], own: Mapping[str, Any]) -> dict[str, Any]:
    """Merge a scenario's settings into the base configuration. Lists are replaced, not merged."""
    result = dict(base)
    for key, value in own.items():
        below = result.get(key)
        result[key] = merged(below, value) if isinstance(below, dict) and isinstance(value, dict) else value
    return result


def load(file: Path) -> Any:
    return yaml.safe_load(file.read_text(encoding="utf-8"))


class Scenario:
    """A directory with a molecule.yml."""

    def __init__(self, directory: Path) -> None:
        self.directory = directory

    def __str__(self) -> str:
        return self.directory.name

    @cached_property
    def config(self) -> dict[str, Any]:
        return merged(load(BASE), load(self.directory / "molecule.yml"))

    @property
    def steps(self) -> list[tuple[str, list[str]]]:
        """The actions of `molecule test`, each with its arguments."""
        return [(action, rest) for action, *rest in map(str.split, self.config["scenario"]["test_sequence"])]

    @property
    def actions(self) -> list[str]:
        return [action for action, _ in self.steps]

    def path(self, name: str) -> Path:
        return (self.directory / name).resolve()

    def playbook(self, action: str) -> Path:
        """Return an action's playbook. If the file is missing, molecule skips the action, whatever its arguments."""
        name = PLAYED_BY.get(action, action)
        return self.path(self.config["ansible"]["playbooks"].get(name, f"{name}.yml"))

    def playbooks(self) -> set[Path]:
        """Return the playbooks that must exist: the default one of each action, and the side effects' arguments."""
        played = {self.playbook(action) for action in self.actions if PLAYED_BY.get(action, action) in ACTIONS}
        return played | {self.path(file) for action, files in self.steps if action == "side_effect" for file in files}

    def tests(self) -> Iterator[dict[Path, set[Path]]]:
        """Yield, for each verify step, the test files by the directory or pattern in which molecule finds them."""
        verifier = self.config["verifier"]
        for places in (places for action, places in self.steps if action == "verify"):
            found = {self.path(d): set(self.path(d).rglob("test_*.py")) for d in places or [verifier["directory"]]}
            for pattern in [] if places else verifier.get("additional_files_or_dirs", []):
                place = self.path(f"{verifier['directory']}/{pattern}")
                found[place] = set(place.parent.glob(place.name))
            yield found


SCENARIOS = [Scenario(file.parent) for file in sorted(ROOT.glob("molecule/*/molecule.yml"))]
OF_ROLES = [scenario for scenario in SCENARIOS if str(scenario) != "default"]
each = pytest.mark.parametrize("scenario", SCENARIOS, ids=str)


def test_every_role_has_a_scenario_and_every_scenario_a_role() -> None:
    roles = {directory.name for directory in ROOT.glob("roles/*")}

    # The part of a name after a hyphen denotes a variant.
    assert {str(scenario).split("-")[0] for scenario in OF_ROLES} == roles
    assert roles <= {str(scenario) for scenario in OF_ROLES}


@pytest.mark.parametrize("scenario", OF_ROLES, ids=str)
def test_a_scenario_verifies_after_check_mode_converge_and_idempotence(scenario: Scenario) -> None:
    first = ["cleanup", "check", "converge", "idempotence", "verify"]

    assert scenario.actions[: len(first)] == first


@each
def test_a_scenario_begins_by_resetting_the_nodes(scenario: Scenario) -> None:
    playbook, reset = scenario.playbook("cleanup"), ROOT / "molecule/shared/reset.yml"

    while playbook != reset:
        first = load(playbook)[0]
        assert "ansible.builtin.import_playbook" in first, f"{playbook}: expected to begin with {reset.name}"
        playbook = (playbook.parent / first["ansible.builtin.import_playbook"]).resolve()

    # Molecule runs `prepare` only once for all scenarios that share the machines.
    assert "prepare" not in scenario.actions


@each
def test_a_scenario_uses_the_inventory_of_its_lab(scenario: Scenario) -> None:
    # A scenario's argument list replaces that of the base. Without an inventory, every playbook would succeed.
    cloud = scenario.config["ansible"]["env"].get("CLOUDVIP_MOLECULE_CLOUD", "pair")
    inventory = f"${{MOLECULE_PROJECT_DIRECTORY}}/inventory/lab-{cloud}"

    assert f"--inventory={inventory}" in scenario.config["ansible"]["executor"]["args"]["ansible_playbook"]
    assert scenario.config["verifier"]["options"]["ansible-inventory"] == inventory


@each
def test_a_scenario_has_every_playbook_that_it_runs_and_no_unused_one(scenario: Scenario) -> None:
    own = {scenario.path(f"{action}.yml") for action in ACTIONS}

    assert {playbook for playbook in scenario.playbooks() if not playbook.is_file()} == set()
    assert {playbook for playbook in own if playbook.is_file()} <= scenario.playbooks()


@each
def test_the_playbooks_named_in_molecule_yml_exist(scenario: Scenario) -> None:
    named = (load(scenario.directory / "molecule.yml").get("ansible") or {}).get("playbooks") or {}

    assert {name for name in named.values() if not scenario.path(name).is_file()} == set()


@each
def test_every_path_of_a_verify_step_contains_tests(scenario: Scenario) -> None:
    for found in scenario.tests():
        for place, files in found.items():
            assert files, f"{place}: expected test_*.py"
            for file in files:
                assert re.search(r"^\s*def test_", file.read_text(encoding="utf-8"), re.MULTILINE), file


@each
def test_a_scenario_ends_with_a_verify_step(scenario: Scenario) -> None:
    assert [action for action in scenario.actions if action != "destroy"][-1] == "verify"


def test_every_molecule_test_file_is_run_by_a_scenario() -> None:
    run = {file for scenario in SCENARIOS for found in scenario.tests() for files in found.values() for file in files}

    assert set(ROOT.glob("molecule/**/test_*.py")) - run == set()
