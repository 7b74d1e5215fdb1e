# SPDX-License-Identifier: GPL-3.0-or-later
"""Starting other programs."""

from __future__ import annotations

import os
import signal
import time

import pytest
from cloudvip.base import process

from tests.unit.agent.fresh_process import run_alone


def test_a_program_that_cannot_be_killed_is_not_waited_for(monkeypatch: pytest.MonkeyPatch) -> None:
    kill = os.kill
    killed: list[int] = []
    monkeypatch.setattr("os.kill", lambda pid, _: killed.append(pid))

    with pytest.raises(process.ProcessError, match="sleep did not finish"):
        process.run(["sleep", "30"], timeout=0.1)

    # The patched os.kill has left the process running.
    kill(killed[0], signal.SIGKILL)


# `run` has separate code paths for a program with a short and a long standard input.
WAYS = pytest.mark.parametrize("data", [b"", b"read", b"read" * 20000], ids=["none", "short", "long"])


@WAYS
def test_a_program_gets_all_of_its_input(data: bytes) -> None:
    assert process.run(["cat"], data) == data


@WAYS
def test_run_returns_only_stdout_however_long_it_is(data: bytes) -> None:
    program = "echo $PATH $LC_ALL; echo a warning >&2; head -c 300000 /dev/zero"

    said = process.run(["sh", "-c", program], data)

    assert said == b"/usr/sbin:/usr/bin:/sbin:/bin C\n" + bytes(300000)


def test_a_hundred_megabytes_of_output_take_less_than_two_seconds_of_cpu() -> None:
    began = time.process_time()

    assert len(process.run(["head", "-c", "100M", "/dev/zero"], timeout=60)) == 100 << 20
    assert time.process_time() - began < 2


@WAYS
def test_a_large_stderr_does_not_block_the_program(data: bytes) -> None:
    assert process.run(["sh", "-c", "head -c 300000 /dev/zero >&2; echo done"], data, timeout=5) == b"done\n"


@WAYS
@pytest.mark.parametrize(
    ("argv", "words"),
    [
        (["sh", "-c", "echo half; echo why >&2; exit 3"], "sh failed with status 3: why"),
        (["sh", "-c", "echo why; exit 3"], "sh failed with status 3: why"),
        (["sh", "-c", "kill -9 $$"], "sh failed with status -9"),
        (["no-such-program", "x"], "no-such-program cannot be run: No such file or directory"),
        (["/etc/passwd"], "/etc/passwd cannot be run: Permission denied"),
        (["sleep", "30"], "sleep did not finish within 0.5 s"),
    ],
)
def test_a_failure_is_reported_with_its_cause_and_the_program_s_own_message(
    data: bytes, argv: list[str], words: str
) -> None:
    with pytest.raises(process.ProcessError) as failure:
        process.run(argv, data, timeout=0.5 if argv[0] == "sleep" else 10)

    assert str(failure.value) == words


OPEN = """
import os
from cloudvip.base import process

def try_all():
    for argv in (["true"], ["false"], ["no-such-program"]):
        try:
            process.run(argv)
        except process.ProcessError:
            pass
    return os.listdir("/proc/self/fd")

print(try_all() == try_all())
"""


def test_run_leaks_no_file_descriptors() -> None:
    assert run_alone(OPEN) == "True\n"


# libc keeps the number of syslog's socket, as `journal` does here, and writes to it without asking.
DETACHED = """
import os, time
from cloudvip.base import process
from cloudvip.base.state import State

state = State(sys.argv[1])
journal = os.open(sys.argv[1] + "/journal", os.O_WRONLY | os.O_CREAT)

def work():
    with state.lock("main") as lock:
        os.write(journal, b"a message")
        state.write("result", {"released": lock.released()})
    time.sleep(1)

with state.lock("of the parent"):
    process.detach(work)
print(state.is_locked("of the parent"))
while state.read("result") is None:
    time.sleep(0.01)
print(state.read("result"))
"""


def test_a_detached_process_keeps_no_lock_and_gives_no_file_the_number_of_an_inherited_one(tmp_path) -> None:
    assert run_alone(DETACHED, str(tmp_path)) == "False\n{'released': ''}\n"
