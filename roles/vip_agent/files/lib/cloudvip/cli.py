# SPDX-License-Identifier: GPL-3.0-or-later
"""The command `cloudvip`, for people, the playbook and the timers.

keepalived starts `cloudvip check` for each check every few seconds, so that is all there is here.
"""

import argparse
import json
from typing import TYPE_CHECKING, Callable, Optional, Sequence, TextIO

from cloudvip.config import CHECKS_FILE, ConfigError

if TYPE_CHECKING:
    from cloudvip.mover import Mover

EXIT = """exit status:
  0  all is well, or done
  1  it is not, or it failed; the reason is printed
     status and doctor: this node would not take over. `status --json` says that in would_take_over, and ends with 0
  2  wrong usage
  3  audit: the cloud could not be asked, so nothing is known to be wrong

The cluster decides where a group is. `claim` and `release` are for a node whose cluster does not, or does not run.
"""
PLAYBOOK = "cloudvip: the playbook writes the configuration; run it\n"
CHECK = "whether the health checks pass on this node; needs no root, which would run them as the cluster does"


def check_options() -> argparse.ArgumentParser:
    """What `cloudvip check` can be told."""
    options = argparse.ArgumentParser(add_help=False)
    options.add_argument("name", metavar="NAME", nargs="?")
    text = "pass if there is no such check: whoever asks may not know yet that it was taken away"
    options.add_argument("--optional", action="store_true", help=text)
    text = "try the checks of this file, in the form of checks.json, instead of those in effect"
    options.add_argument("--file", default=CHECKS_FILE, help=text)
    text = "print JSON: which checks fail and why, and for root, the groups that this node serves"
    options.add_argument("--json", action="store_true", help=text)
    return options


def main(
    argv: Sequence[str], output: TextIO, errors: TextIO, make_mover: "Optional[Callable[[], Mover]]" = None
) -> int:
    """Run one command and return the exit status, see --help."""
    if list(argv[1:2]) == ["check"]:
        raw = argparse.RawDescriptionHelpFormatter
        parents = [check_options()]
        parser = argparse.ArgumentParser("cloudvip check", None, CHECK, EXIT, parents, raw)
        return _check(parser.parse_args(list(argv[2:])), output, errors)
    from cloudvip.commands import run

    return run(argv, output, errors, make_mover)


def _check(options: argparse.Namespace, output: TextIO, errors: TextIO) -> int:
    from cloudvip.checks import failing_later, load

    name = options.name
    try:
        checks = {check.name: check for check in load(options.file)}
    except ConfigError as error:
        errors.write(f"cloudvip: {error}\n{PLAYBOOK}")
        return 1
    if name and name not in checks:
        if options.optional:
            return 0
        expected = ", ".join(checks) or "none is configured"
        errors.write(f"cloudvip: check {name!r} is not configured on this node; expected one of: {expected}\n")
        return 2
    reasons = failing_later([checks[name]] if name else list(checks.values()))
    if options.json:
        from cloudvip.state import State

        output.write(json.dumps({"failing": reasons, "serves": State().claimed_groups()}) + "\n")
        return 1 if reasons else 0
    output.write("".join(f"{check}: {reason}\n" for check, reason in reasons.items()))
    return 1 if reasons else 0
