# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the services' `test` commands, which show without a start whether a service could run on this node."""

import errno
import os
import re
import shlex
import shutil
from functools import partial
from typing import Dict, List, Mapping, NamedTuple, Sequence

from cloudvip.base import arguments, process
from cloudvip.base.systemd import PATH
from cloudvip.core.checks import TIMED_OUT, Check, run_checks
from cloudvip.core.disks import Disk

TEST_SECONDS = 20
# The beginning of the result of a test that has failed for lack of something that only the holder has.
INCONCLUSIVE = "no result without"
_MAX_OUTPUT = 600
# Runs a command in a new network namespace with the node's addresses, and with the VIPs of the first argument.
_WITH_VIPS = """exec unshare --net sh -c '
  ip link set lo up
  for each in $0; do ip address replace $each dev lo nodad; done 2>/dev/null
  exec "$@"' "$0 $(ip -oneline address | grep -Po ' inet6? \\K[^/ ]+')" "$@"
"""


class ServiceTest(NamedTuple):
    """A test, with the VIPs and the disks that its service gets in a takeover, and that this node lacks until then."""

    command: str
    addresses: Sequence[str] = ()
    disks: Sequence[Disk] = ()


def argv_of(command: str) -> List[str]:
    """Split a command, and find its program where systemd would."""
    program, *arguments = shlex.split(command)
    return [shutil.which(program, path=PATH) or program, *arguments]


def run_tests(tests: Mapping[str, ServiceTest], seconds: float = TEST_SECONDS) -> Dict[str, str]:
    """Run the tests in parallel, and return the reason for each that has not passed, by service."""
    return run_checks((Check(name, TEST_SECONDS, 1, partial(_judge, each)) for name, each in tests.items()), seconds)


def _judge(test: ServiceTest, seconds: float) -> str:
    argv = argv_of(test.command)
    error = _run(argv, seconds)
    vips = [each for each in test.addresses if re.search(rf"(?<![\w.]){re.escape(each)}\b", error)]

    def isolated(*addresses: str) -> str:
        return _run(["sh", "-c", _WITH_VIPS, " ".join(addresses), *argv], seconds)

    if vips:
        # `nginx -t`, for one, binds the addresses on which it is to listen.
        error = isolated(*test.addresses)
        # Any other error may come from the lack of a network.
        if os.strerror(errno.EADDRNOTAVAIL) in error:
            return arguments.masked(error, argv)[:_MAX_OUTPUT]
    # `postfix check` prints its errors only to a terminal. The last run shows that the VIPs make the difference.
    elif error and test.addresses and not error.startswith(TIMED_OUT) and not isolated(*test.addresses) and isolated():
        return ""
    paths = re.findall(r"(?<![\w./])/[^\s\"'`:;,()]+", f"{error} {test.command}")
    lacking = [disk.directory for disk in test.disks if any(map(disk.contains, paths))] or vips
    return f"{INCONCLUSIVE} {lacking[0]}" if error and lacking else arguments.masked(error, argv)[:_MAX_OUTPUT]


def _run(argv: Sequence[str], seconds: float) -> str:
    try:
        process.run(argv, timeout=seconds, session=True)
    except process.TimedOutError:
        return f"{TIMED_OUT} {seconds:.0f} s"
    except process.ProcessError as error:
        return " ".join(str(error).split())
    return ""
