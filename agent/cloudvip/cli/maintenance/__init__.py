# SPDX-License-Identifier: GPL-3.0-or-later
"""`cloudvip maintenance on` and `off`. Both continue in the background after Ctrl-C or a lost connection."""

from cloudvip.base.process import ProcessError
from cloudvip.base.state import BusyError
from cloudvip.cli import background
from cloudvip.cli.handlers import Invocation
from cloudvip.cli.maintenance.enter import EnterMaintenance
from cloudvip.cli.maintenance.leave import LeaveMaintenance
from cloudvip.cli.maintenance.transition import REFUSED, UNCHANGED
from cloudvip.engines.steering import MoveError

# Name of the maintenance lock. The dot prevents a clash with a group's lock: the inventory allows none in group names.
_LOCK = "cloudvip.maintenance"


def run(call: Invocation) -> int:
    """Enter or leave maintenance, and return the exit status. Raises ConfigError and OSError."""
    config = call.mover.config()
    transition = EnterMaintenance if call.options.subcommand == "on" else LeaveMaintenance

    def work(foreground: background.Foreground) -> int:
        try:
            with call.mover.state.lock(_LOCK):
                return transition(call.mover, config, call.options, foreground).run()
        except BusyError:
            foreground.print_line(
                f"cloudvip maintenance or a move is still at work on this node: wait for it. {UNCHANGED}", True
            )
        except (MoveError, ProcessError) as error:
            foreground.print_line(f"{error}. {UNCHANGED}", True)
        return REFUSED

    status = background.run(work, None, call.output, call.errors)
    if status is None:
        call.errors.write("cloudvip: the command was interrupted; cloudvip status shows the state. Run it again\n")
    return 1 if status is None else status
