# SPDX-License-Identifier: GPL-3.0-or-later
"""Two workers run the jobs, each with a lab of its own. The timed jobs follow, one at a time."""

from __future__ import annotations

import asyncio
import contextlib
import os
import re
import signal
import subprocess
import sys
import time
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import IO

import pytest

from tools.source_state import ROOT
from tools.suite.jobs import Job
from tools.suite.results import Result, Tests

LABS = ("test1", "test2")
# A job that hangs must not cost the results of the others.
JOB_SECONDS = 60 * 60
_TEARDOWN_SECONDS = 30


async def call(command: Sequence[str], log: IO[bytes] | int) -> int:
    """Run a command and return its status. If the caller is cancelled, the command and its children are ended."""
    process = await asyncio.create_subprocess_exec(
        *command, cwd=ROOT, stdin=subprocess.DEVNULL, stdout=log, stderr=subprocess.STDOUT, start_new_session=True
    )
    try:
        return await process.wait()
    except asyncio.CancelledError:
        # After SIGINT, pytest still tears its fixtures down.
        with contextlib.suppress(ProcessLookupError, TimeoutError):
            os.killpg(process.pid, signal.SIGINT)
            await asyncio.wait_for(process.wait(), _TEARDOWN_SECONDS)
        with contextlib.suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)
        await process.wait()
        raise


class Workers:
    """Runs jobs, writes a log for each into `logs`, and calls `report` with the job, its result and its log."""

    def __init__(self, logs: Path, report: Callable[[Job, Result, Path], None]) -> None:
        self._logs = logs
        self._report = report
        self._used_labs: set[str] = set()
        # The first lab that starts builds the nodes' image.
        self._starting = asyncio.Lock()

    async def run(self, jobs: Sequence[Job]) -> None:
        """Run all jobs, whether or not others fail, and remove the labs."""
        queue = [job for job in jobs if not job.timed]
        try:
            async with asyncio.TaskGroup() as group:
                # The second worker begins with lint and the unit tests, so that cheap failures show early.
                group.create_task(self._work(queue, LABS[0], prefers_lab=True))
                group.create_task(self._work(queue, LABS[1], prefers_lab=False))
            # Even an idle cluster would compete with the timed tests.
            await self._remove(LABS[1])
            await self._work([job for job in jobs if job.timed], LABS[0], prefers_lab=True)
        finally:
            for lab in LABS:
                await self._remove(lab)

    async def _work(self, queue: list[Job], lab: str, *, prefers_lab: bool) -> None:
        while queue:
            job = next((job for job in queue if job.lab == prefers_lab), queue[0])
            queue.remove(job)
            log = self._logs / (re.sub(r"\W+", "-", job.name) + ".log")
            junit = log.with_suffix(".xml")
            junit.unlink(missing_ok=True)
            began = time.monotonic()
            with log.open("wb", buffering=0) as output:
                try:
                    passed = await asyncio.wait_for(self._execute(job, lab, output, junit), JOB_SECONDS)
                except TimeoutError:
                    passed = False
                    output.write(f"\nThe job was stopped after {JOB_SECONDS} s.\n".encode())
            self._report(job, Result(passed, round(time.monotonic() - began), Tests.read(junit)), log)

    async def _execute(self, job: Job, lab: str, log: IO[bytes], junit: Path) -> bool:
        command, successes = list(job.command), {0}
        if command[0] == "pytest":
            command += ["--tb=short", "--no-fold-skipped", "--durations=10", f"--junitxml={junit}"]
            if not job.lab:
                # A directory may have no test with the suite's markers.
                successes.add(pytest.ExitCode.NO_TESTS_COLLECTED)
        if job.unprivileged:
            junit.touch()
            junit.chmod(0o666)
            command = [sys.executable, "-m", "tools.ordinary_user", *command]
        if job.lab:
            if not await self._start(lab, log):
                return False
            command = ["lab", "--name", lab, "run", "--", *command]
        return await call(command, log) in successes

    async def _start(self, lab: str, log: IO[bytes]) -> bool:
        """A job needs only a lab that is up: the job itself chooses the topology."""
        self._used_labs.add(lab)
        async with self._starting:
            if await call(["lab", "--name", lab, "run", "--", "true"], subprocess.DEVNULL) == 0:
                return True
            return await call(["lab", "--name", lab, "up", "--topology", "empty"], log) == 0

    async def _remove(self, lab: str) -> None:
        if lab in self._used_labs:
            await call(["lab", "--name", lab, "down"], subprocess.DEVNULL)
            self._used_labs.remove(lab)
