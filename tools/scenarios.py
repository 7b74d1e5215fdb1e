#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the molecule scenarios, each by a `molecule test` of its own.

By default all of them on the default release, and the engines on every Debian release. The lab is started once for each
release. What a scenario says goes to .cache/scenarios.
"""

from __future__ import annotations

import argparse
import os
import re
import subprocess
import sys
import time
from collections.abc import Iterable
from pathlib import Path
from typing import NamedTuple

from lab import paths
from lab.nodes.image import DEBIAN, RELEASES

ROOT = Path(__file__).resolve().parent.parent
LOGS = ROOT / ".cache" / "scenarios"
PAGE = ROOT / "docs" / "support.md"
ENVIRONMENT = {
    **os.environ,
    "NO_COLOR": "1",
    # A result for a release must not come from nodes of another image.
    "CLOUDVIP_MOLECULE_IMAGE": "",
    # Each lab needs a state of its own, so that two can run scenarios at once.
    "MOLECULE_EPHEMERAL_DIRECTORY": str(LOGS / paths.PREFIX),
}
ENGINES = ("pacemaker", "keepalived")
# These install the agent, and take longer than the others.
_WITH_AGENT = (*ENGINES, "router", "external", "vip_agent")
HEAD = f"| scenario | {' | '.join(RELEASES)} |\n|{'---|' * (1 + len(RELEASES))}\n"
NOT_RUN = "-"
# Molecule goes past what it does not find, and calls that a success.
_SKIPPED = re.compile(r"Missing playbook|no tests found", re.IGNORECASE)
_ROWS = re.compile(r"(?:\|.*\n)*")


class Run(NamedTuple):
    """A scenario on a release."""

    scenario: str
    release: str


class Outcome(NamedTuple):
    """What came of it, in a word or two, and how many seconds it took."""

    result: str
    seconds: int


def scenarios() -> list[str]:
    """The names of all scenarios."""
    return sorted(file.parent.name for file in ROOT.glob("molecule/*/molecule.yml"))


def plan(named: Iterable[str], releases: Iterable[str]) -> list[Run]:
    """These scenarios on these releases, as far as they are meant for them; one release after the other.

    What follows a hyphen in a scenario's name is a variant for what images of Debian's have.
    """
    return [
        Run(scenario, release) for release in releases for scenario in named if release in DEBIAN or "-" not in scenario
    ]


def default_plan() -> list[Run]:
    """All scenarios on the default release, and the engines on the other Debian releases."""
    return [*plan(scenarios(), DEBIAN[:1]), *plan(ENGINES, DEBIAN[1:])]


def rotation(seed: int) -> list[Run]:
    """The runs of `make test-all`: the default scenario, and one of each kind. Consecutive seeds cover all scenarios.

    All runs have the same release, so at most one image has to be built. The variants for Debian fall back to the
    default release.
    """
    firewalls = [name for name in scenarios() if name.startswith("firewall")]
    others = [name for name in scenarios() if name not in ("default", *_WITH_AGENT, *firewalls)]
    chosen = ["default", *(kind[seed % len(kind)] for kind in (_WITH_AGENT, firewalls, others))]
    return [plan([name], (RELEASES[seed % len(RELEASES)], DEBIAN[0]))[0] for name in chosen]


def judge(returncode: int, said: str) -> str:
    """What came of a run of molecule."""
    if returncode:
        return "failed"
    skipped = _SKIPPED.search(said)
    return f"failed: {skipped[0]}" if skipped else "passed"


def execute(run: Run) -> Outcome:
    """Run it, and leave the lab up for the next one."""
    LOGS.mkdir(parents=True, exist_ok=True)
    log = LOGS / f"{run.scenario}-{run.release}.log"
    began = time.monotonic()
    with log.open("wb") as file:
        done = subprocess.run(
            ["molecule", "test", "--scenario-name", run.scenario, "--destroy", "never", "--no-command-borders"],
            cwd=ROOT, env={**ENVIRONMENT, "CLOUDVIP_RELEASE": run.release}, stdout=file, stderr=subprocess.STDOUT,
        )  # fmt: skip
    said = log.read_text(errors="replace")
    outcome = Outcome(judge(done.returncode, said), round(time.monotonic() - began))
    if outcome.result != "passed":
        sys.stdout.write("".join(said.splitlines(keepends=True)[-80:]))
    return outcome


def read(rows: str) -> dict[Run, str]:
    """The results in the rows of the table."""
    found = {}
    for line in rows.splitlines():
        names, *cells = line.strip("| ").split(" | ")
        for name in names.split(", "):
            found.update({Run(name, release): text for release, text in zip(RELEASES, cells, strict=True)})
    return found


def table(page: str, results: dict[Run, str]) -> str:
    """Return the page with these results merged into its table. Scenarios with the same results share a row."""
    before, head, rest = page.partition(HEAD)
    rows = _ROWS.match(rest)
    assert rows
    merged = {**read(rows[0]), **results}
    names_by_cells: dict[str, list[str]] = {}
    for name in sorted({run.scenario for run in merged}):
        cells = " | ".join(merged.get(Run(name, release), NOT_RUN) for release in RELEASES)
        names_by_cells.setdefault(cells, []).append(name)
    lines = (f"| {', '.join(names)} | {cells} |\n" for cells, names in names_by_cells.items())
    return f"{before}{head}{''.join(lines)}{rest[rows.end() :]}"


def choose(arguments: list[str] | None = None) -> tuple[list[Run], bool]:
    """What is to be run, and whether the page is to have the results. Ends the program if a part is not meant to be."""
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--every", action="store_true", help="every scenario on every release that it is meant for")
    parser.add_argument("--release", action="append", choices=RELEASES, help="on this release; may be repeated")
    parser.add_argument("--write", action="store_true", help="put the results into docs/support.md")
    parser.add_argument("scenario", nargs="*", help="all if none is named")
    options = parser.parse_args(arguments)
    for name in options.scenario:
        if name not in scenarios():
            parser.error(f"scenario {name}: expected one of {', '.join(scenarios())}")
    if options.every or options.release or options.scenario:
        chosen = plan(options.scenario or scenarios(), options.release or (RELEASES if options.every else DEBIAN[:1]))
    else:
        chosen = default_plan()
    for release in options.release or ():
        for name in options.scenario:
            if Run(name, release) not in chosen:
                parser.error(f"{name}: not meant for {release}")
    return chosen, options.write


def main() -> None:
    chosen, write = choose()
    outcomes: dict[Run, Outcome] = {}
    try:
        for run in chosen:
            outcomes[run] = execute(run)
            sys.stdout.write(f"{run.scenario} on {run.release}: {outcomes[run].result}, {outcomes[run].seconds} s\n")
            sys.stdout.flush()
            if write:
                PAGE.write_text(table(PAGE.read_text(encoding="utf-8"), {run: outcomes[run].result}), encoding="utf-8")
    finally:
        # `molecule destroy` does the same, but prints warnings about the state that the scenarios share.
        subprocess.run(["lab", "down"], check=True)
    sys.exit(any(outcome.result != "passed" for outcome in outcomes.values()))


if __name__ == "__main__":
    main()
