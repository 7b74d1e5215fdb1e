# SPDX-License-Identifier: GPL-3.0-or-later
"""The `cloudvip` command line, which operators, the playbook and the systemd units run."""

from typing import TYPE_CHECKING, Callable, Optional, Sequence, TextIO

from cloudvip.base import crash

if TYPE_CHECKING:
    from cloudvip.core.mover import Mover


def main(
    argv: Sequence[str], output: TextIO, errors: TextIO, make_mover: "Optional[Callable[[], Mover]]" = None
) -> int:
    """Run one command and return the exit status, see --help."""
    try:
        if list(argv[1:2]) == ["check"]:
            from cloudvip.cli import check

            return check.run(argv[2:], output, errors)
        from cloudvip.cli import commands

        return commands.run(argv[1:], output, errors, make_mover)
    except Exception as error:
        errors.write(f"cloudvip: {crash.report(error)}; {crash.REMEDY}\n")
        return 1
