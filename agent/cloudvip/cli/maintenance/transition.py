# SPDX-License-Identifier: GPL-3.0-or-later
"""The base class for entering and leaving maintenance."""

import abc
import argparse

from cloudvip.base.config import Config
from cloudvip.cli.background import Foreground
from cloudvip.core.events import record_node_event
from cloudvip.core.mover import Mover
from cloudvip.engines.registry import active_engine

REFUSED = 4
# The playbooks search the output for this sentence to decide `changed`.
UNCHANGED = "Nothing was changed."


class MaintenanceTransition(abc.ABC):
    """One run of `maintenance on` or `off`. Raises MoveError if the node's engine does not support maintenance."""

    def __init__(self, mover: Mover, config: Config, options: argparse.Namespace, foreground: Foreground) -> None:
        self._mover = mover
        self._config = config
        self._options = options
        self._foreground = foreground
        self._engine = active_engine(config)
        self._withdrawal = self._engine.withdrawal(mover, config)
        self._before = mover.maintenance.read()

    @abc.abstractmethod
    def run(self) -> int:
        """Carry out the transition, and return the exit status.

        Raises MoveError, BusyError and ProcessError only before anything has changed.
        """

    def _done(self, text: str) -> int:
        self._foreground.print_line(f"{self._config.node} {text}", False)
        return 0

    def _failed(self, text: str) -> int:
        self._mover.log.warning(f"maintenance {self._options.subcommand}: {text}")
        self._foreground.print_line(text, True)
        return 1

    def _record(self, event: str, reason: str) -> None:
        """Record the event in the journal and in the history, which triggers the notification hooks."""
        self._mover.log.decision("maintenance", "", self._options.subcommand, reason=reason)
        record_node_event(self._mover.state, self._mover.clock, event, reason)
