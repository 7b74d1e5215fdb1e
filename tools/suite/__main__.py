# SPDX-License-Identifier: GPL-3.0-or-later
"""Run a suite of tests on two cores, and end with a table of the results."""

from __future__ import annotations

import argparse
import asyncio
import contextlib
import fcntl
import os
import re
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import Iterator, Sequence
from pathlib import Path

from rich.console import Console

from lab import host, paths
from lab.nodes import podman
from tools import source_state
from tools.suite import jobs, results
from tools.suite.workers import Workers

DIRECTORY = source_state.ROOT / ".cache" / "suite"
# The logs of jobs that pass are not shown, except for these lines.
_WARNING = re.compile(r"^\[?(DEPRECATION )?WARNING\b.*|^warning: .*|^.*\w+Warning: .*", re.MULTILINE)
_LOG_LINES = 300


def _say(text: str) -> None:
    sys.stdout.write(f"{text}\n")
    sys.stdout.flush()


def _states(planned: Sequence[jobs.Job], root: Path) -> dict[str, str]:
    product = source_state.product(root)
    return {job.name: job.state(product, root) for job in planned}


def run(planned: Sequence[jobs.Job], directory: Path, root: Path = source_state.ROOT) -> bool:
    """Run the jobs that have not passed according to `directory`, and show the table. Returns whether all passed."""
    directory.mkdir(parents=True, exist_ok=True)
    file = directory / "results.json"
    states = _states(planned, root)
    known = results.load(file, states)
    if known:
        _say(f"{len(known)} of {len(planned)} jobs have passed already")

    def report(job: jobs.Job, result: results.Result, log: Path) -> None:
        # A job that ran while its source was edited has tested no single state.
        state = _states([job], root)[job.name]
        known[job.name] = result._replace(state=state if state == states[job.name] else "")
        results.save(file, known)
        output = log.read_text(errors="replace")
        _say(f"[{len(known)}/{len(planned)}] {job.name}: {results.outcome(job, result)}, {result.seconds} s")
        for line in _excerpt(output, passed=result.passed):
            _say(f"    {line}")

    async def work() -> None:
        task = asyncio.create_task(Workers(directory, report).run([job for job in planned if job.name not in known]))
        for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
            # A second signal must not interrupt the removal of the labs.
            asyncio.get_running_loop().add_signal_handler(number, lambda: task.cancelling() or task.cancel())
        with contextlib.suppress(asyncio.CancelledError):
            await task

    asyncio.run(work())
    Console(width=110).print(results.table(planned, known))
    outdated = [name for name, state in _states(planned, root).items() if name in known and known[name].state != state]
    if outdated:
        _say(f"The source of these jobs has changed during the run, so they have to run again: {', '.join(outdated)}")
    return not outdated and all(job.name in known and known[job.name].passed for job in planned)


def _excerpt(output: str, *, passed: bool) -> list[str]:
    return [match[0] for match in _WARNING.finditer(output)] if passed else output.splitlines()[-_LOG_LINES:]


def _seed(text: str) -> str:
    if text != jobs.EVERY and not text.isdecimal():
        raise argparse.ArgumentTypeError(f"{text}: expected a number, or {jobs.EVERY}")
    return text


@contextlib.contextmanager
def _labs() -> Iterator[None]:
    """Reserve the suite's two labs, and remove the default one: a third lab would disturb the measured outages."""
    paths.STATE.mkdir(mode=0o755, exist_ok=True)
    with (paths.STATE / "suite.lock").open("w") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            sys.exit("Another suite is running on this machine, and the two would replace each other's labs.")
        subprocess.run(["lab", "down"], check=True)
        yield


def main() -> None:
    parser = argparse.ArgumentParser(prog="python -m tools.suite", description=__doc__)
    parser.add_argument("suite", choices=jobs.MARKERS, help="all skips the jobs whose results are still valid")
    parser.add_argument(
        "--seed", type=_seed, help="a number chooses the variants in rotation; every runs all functions"
    )
    options = parser.parse_args()
    began = time.monotonic()
    state = source_state.product()
    seed = options.seed or str(int(state, 16) % 1000)
    obstacle, is_ci = host.missing() or podman.obstacle(), bool(os.environ.get("CI"))
    if obstacle and options.suite != "quick":
        sys.exit(obstacle)
    with contextlib.nullcontext() if obstacle else _labs():
        if options.suite == "all":
            directory = DIRECTORY / f"all-{seed}"
            _say(f"product {state}, rotation seed {seed} (make test-all SEED={seed} runs the same variants)")
        else:
            directory = DIRECTORY / options.suite
            shutil.rmtree(directory, ignore_errors=True)
        _say(f"logs: {directory}")
        try:
            passed = run(
                jobs.plan(options.suite, seed, with_lab=not obstacle, drops_root=is_ci and not obstacle), directory
            )
        except jobs.CollectionError as error:
            sys.exit(str(error))
    if obstacle:
        _say(f"Left out: the cluster and its power cut, because {obstacle}.")
        if os.geteuid() != 0:
            _say("Left out: the unit tests that need root. The table counts them as skipped.")
        if is_ci:
            _say("CI may leave nothing out.")
            passed = False
    _say(f"{'Passed' if passed else 'NOT PASSED'}. This run took {(time.monotonic() - began) / 60:.1f} minutes.")
    sys.exit(not passed)


if __name__ == "__main__":
    main()
