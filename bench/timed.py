# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs one program on a node, and prints its time, CPU time and peak memory as JSON.

This file is passed to `python3 -c`, so it may only import the standard library. The measured program is forked from
this small process because the kernel counts the parent's memory toward the child's peak. The figures thus include
neither the benchmark's own memory nor the start of a container engine.
"""

import json
import os
import sys
import time
from collections.abc import Sequence


def main(argv: Sequence[str]) -> int:
    """Run the program. `argv` is a descriptor of a cgroup.procs file, or -1, followed by the command."""
    cgroup = int(argv[0])
    program = argv[1:]
    out = os.dup(1)
    os.set_inheritable(out, False)
    os.dup2(2, 1)
    began = time.monotonic_ns()
    pid = os.fork()
    if pid == 0:
        try:
            if cgroup >= 0:
                os.write(cgroup, b"0")
                os.close(cgroup)
            os.execv(program[0], list(program))
        finally:
            os._exit(127)
    _, status, usage = os.wait4(pid, 0)
    ended = time.monotonic_ns()
    took = {
        "began": began,
        "ended": ended,
        "status": os.waitstatus_to_exitcode(status),
        "cpu": usage.ru_utime + usage.ru_stime,
        "peak": usage.ru_maxrss * 1024,
    }
    os.write(out, json.dumps(took).encode("ascii"))
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
