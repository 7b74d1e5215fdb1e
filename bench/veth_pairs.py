# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs on a node: create the given number of veth pairs each second, and delete those of the second before."""

import itertools
import subprocess
import sys
import time

# The two interface groups that take turns. A group is deleted at once, because each deletion waits for the kernel.
_GROUPS = (101, 102)


def main(rate: int) -> None:
    began = time.monotonic()
    with subprocess.Popen(["ip", "-force", "-batch", "-"], stdin=subprocess.PIPE, text=True) as ip:
        for number in itertools.count():
            time.sleep(max(0.0, began + number / rate - time.monotonic()))
            group = _GROUPS[number // rate % 2]
            lines = [f"link delete group {group}"] if number % rate == 0 else []
            lines += [f"link add vetha{number} up group {group} type veth peer name vethb{number}"]
            print(*lines, f"link set vethb{number} up", sep="\n", file=ip.stdin, flush=True)


if __name__ == "__main__":
    main(int(sys.argv[1]))
