# SPDX-License-Identifier: GPL-3.0-or-later
"""Which scenarios are run where, what counts as a success, and the table of what came of it."""

from __future__ import annotations

import pytest

from lab.nodes.image import DEBIAN, RELEASES
from tools.scenarios import (
    HEAD,
    NOT_RUN,
    PAGE,
    Run,
    choose,
    default_plan,
    judge,
    plan,
    read,
    rotation,
    scenarios,
    table,
)


def test_by_default_all_run_on_one_release_and_the_engines_on_every_debian() -> None:
    runs = default_plan()

    assert {run.scenario for run in runs if run.release == DEBIAN[0]} == set(scenarios())
    assert {run for run in runs if run.release != DEBIAN[0]} == {
        Run(engine, release) for engine in ("pacemaker", "keepalived") for release in DEBIAN[1:]
    }


def test_the_rotation_covers_every_scenario_soon_and_every_combination_in_the_end() -> None:
    soon = [run for seed in range(7, 13) for run in rotation(seed)]

    assert {run.scenario for run in soon} == set(scenarios())
    assert {run.release for run in soon} == set(RELEASES)
    assert {run for seed in range(7, 37) for run in rotation(seed)} == set(plan(scenarios(), RELEASES))


def test_a_release_is_done_with_before_the_next_one() -> None:
    releases = [run.release for run in plan(scenarios(), RELEASES)]

    assert sorted(releases, key=RELEASES.index) == releases


def test_a_variant_for_what_images_of_debian_have_is_for_debian_only() -> None:
    releases = {run.release for run in plan(["firewall-iptables"], RELEASES)}

    assert releases == set(DEBIAN)


@pytest.mark.parametrize(
    ("arguments", "words"),
    [
        (["nodes"], ["nodes", "pacemaker"]),
        (["--release", "el9-shaped", "firewall-none"], ["firewall-none", "el9-shaped"]),
        (["--release", "el9-shaped", "firewall", "firewall-iptables"], ["firewall-iptables", "el9-shaped"]),
        (["--release", "el9-shaped", "--release", DEBIAN[0], "firewall-none"], ["firewall-none", "el9-shaped"]),
    ],
)
def test_what_is_not_to_be_run_is_no_success(
    arguments: list[str], words: list[str], capsys: pytest.CaptureFixture[str]
) -> None:
    with pytest.raises(SystemExit) as ended:
        choose(arguments)

    assert ended.value.code == 2
    said = capsys.readouterr().err
    assert [word for word in words if word not in said.splitlines()[-1]] == []


@pytest.mark.parametrize(
    ("returncode", "said", "result"),
    [
        (0, "Executed: Successful", "passed"),
        (2, "Executed: Successful", "failed"),
        (0, "WARNING node verify: Skipping, no tests found.", "failed: no tests found"),
        (0, "side_effect: Missing playbook (remove from test_sequence to suppress)", "failed: Missing playbook"),
    ],
)
def test_what_molecule_goes_past_is_no_success(returncode: int, said: str, result: str) -> None:
    assert judge(returncode, said) == result


def test_the_table_has_the_latest_outcome_of_each_and_keeps_the_others() -> None:
    first, second, *others = RELEASES
    unknown = f" | {NOT_RUN}" * len(others)
    page = f"before\n\n{HEAD}| node | failed | passed{unknown} |\n\n| another | table |\n"

    new = table(page, {Run("node", first): "passed", Run("firewall", second): "passed"})

    assert new == (
        f"before\n\n{HEAD}| firewall | {NOT_RUN} | passed{unknown} |\n"
        f"| node | passed | passed{unknown} |\n\n| another | table |\n"
    )


def test_scenarios_share_a_row_while_their_results_are_the_same() -> None:
    first, *others = RELEASES
    unknown = f" | {NOT_RUN}" * len(others)

    shared = table(HEAD, {Run("node", first): "passed", Run("aws", first): "passed"})
    split = table(shared, {Run("node", first): "failed"})

    assert shared == f"{HEAD}| aws, node | passed{unknown} |\n"
    assert split == f"{HEAD}| aws | passed{unknown} |\n| node | failed{unknown} |\n"


def test_the_page_has_the_table_and_of_each_scenario_the_default_release() -> None:
    results = read(PAGE.read_text(encoding="utf-8").partition(HEAD)[2].partition("\n\n")[0])

    assert [name for name in scenarios() if results.get(Run(name, DEBIAN[0])) != "passed"] == []
