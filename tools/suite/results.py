# SPDX-License-Identifier: GPL-3.0-or-later
"""The results of jobs: kept on disk for a run that resumes, and shown as a table."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import NamedTuple
from xml.etree import ElementTree

from rich import box
from rich.table import Column, Table

from tools.suite.jobs import Job


class Tests(NamedTuple):
    """How many tests of a job have passed, failed and been skipped."""

    passed: int = 0
    failed: int = 0
    skipped: int = 0

    @classmethod
    def read(cls, junit: Path) -> Tests:
        """The counts in pytest's report. A job without pytest has none, and neither has a job that crashed."""
        try:
            cases = [{child.tag for child in case} for case in ElementTree.parse(junit).iter("testcase")]
        except (FileNotFoundError, ElementTree.ParseError):
            return cls()
        failed = sum(not tags.isdisjoint({"failure", "error"}) for tags in cases)
        skipped = sum(tags == {"skipped"} for tags in cases)
        return cls(len(cases) - failed - skipped, failed, skipped)


class Result(NamedTuple):
    """The outcome of a job that has run to its end, and the `Job.state` for which it is valid."""

    passed: bool
    seconds: int
    tests: Tests = Tests()
    state: str = ""


def load(file: Path, states: Mapping[str, str]) -> dict[str, Result]:
    """The jobs that an earlier run has passed in these states, by name."""
    try:
        stored = json.loads(file.read_text(encoding="utf-8"))
    except FileNotFoundError:
        return {}
    return {
        name: Result(passed, seconds, Tests(*tests), state)
        for name, (passed, seconds, tests, state) in stored.items()
        if passed and state == states.get(name)
    }


def save(file: Path, results: Mapping[str, Result]) -> None:
    """Replace the file in one step, because a run may be killed at any moment."""
    partial = file.with_suffix(".partial")
    partial.write_text(json.dumps(results), encoding="utf-8")
    partial.replace(file)


def outcome(job: Job, result: Result | None) -> str:
    """The word for a job's result in the table."""
    if result and result.passed and job.command[0] == "pytest" and not result.tests.passed:
        return "no tests"
    return "not run" if result is None else "passed" if result.passed else "failed"


def table(jobs: Sequence[Job], results: Mapping[str, Result]) -> Table:
    """A row for each job and a row of totals. The jobs that need attention come last, where the reader is."""
    figures = (Column(title, justify="right") for title in ("seconds", "tests passed", "failed", "skipped"))
    rows = Table("job", "result", *figures, box=box.SIMPLE)
    outcomes = {job.name: outcome(job, results.get(job.name)) for job in jobs}
    for word in ("passed", "no tests", "not run", "failed"):
        for name in (name for name in outcomes if outcomes[name] == word):
            result = results.get(name)
            rows.add_row(name, word, *([str(n or "") for n in (result.seconds, *result.tests)] if result else ()))
    words = list(outcomes.values())
    totals = map(sum, zip(*((result.seconds, *result.tests) for result in results.values()), strict=True))
    rows.add_section()
    summary = "\n".join(f"{words.count(word)} {word}" for word in ("passed", "no tests", "failed", "not run"))
    rows.add_row(f"{len(jobs)} jobs", summary, *map(str, totals))
    return rows
