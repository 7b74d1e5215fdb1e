# SPDX-License-Identifier: GPL-3.0-or-later
"""Which releases of ansible-core are run, and what counts as a success."""

from __future__ import annotations

import tomllib

import pytest
import yaml

from tools import matrix
from tools.matrix import RELEASES, ROOT


@pytest.mark.parametrize(
    ("results", "success"),
    [
        (["passed", "passed"], True),
        (["passed", "not run, no Python 3.6"], True),
        (["passed", "failed"], False),
        (["not run, no Python 3.11", "not run, no Python 3.11"], False),
    ],
)
def test_it_is_a_success_if_some_passed_and_none_failed(
    results: list[str], success: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    outcomes = dict(zip(RELEASES, results, strict=False))
    monkeypatch.setattr(matrix, "choose", lambda: (list(outcomes), False))
    monkeypatch.setattr(matrix, "run", outcomes.__getitem__)

    with pytest.raises(SystemExit) as ended:
        matrix.main()

    assert bool(ended.value.code) is not success


def test_the_oldest_release_of_the_matrix_is_the_oldest_that_is_allowed() -> None:
    oldest = ".".join(RELEASES[0].core.split(".")[:2])

    assert yaml.safe_load((ROOT / "meta/runtime.yml").read_text())["requires_ansible"] == f">={oldest}.0"
    for file in ROOT.glob("roles/*/meta/main.yml"):
        assert yaml.safe_load(file.read_text())["galaxy_info"]["min_ansible_version"] == oldest


def test_the_release_of_development_is_in_the_matrix() -> None:
    project = tomllib.loads((ROOT / "pyproject.toml").read_text())["project"]

    assert {pin for pin in project["dependencies"] if pin.startswith("ansible-core")} < {
        f"ansible-core=={release.core}" for release in RELEASES
    }


def test_a_release_is_named_by_its_minor_or_its_full_number_and_by_default_all_are_run():
    assert matrix.choose([RELEASES[0].core, RELEASES[1].core.rpartition(".")[0]]) == (list(RELEASES[:2]), False)
    assert matrix.choose(["--write"]) == (list(RELEASES), True)
    for unknown in ("2.15", f"{RELEASES[0].core}0", "2"):
        with pytest.raises(SystemExit, match="2"):
            matrix.choose([RELEASES[1].core, unknown])
