# SPDX-License-Identifier: GPL-3.0-or-later
"""The interface through which `cloudvip maintenance` has an engine take this node out of service and put it back."""

import abc
from typing import NamedTuple, Sequence

from cloudvip.base.systemd import RUNNING, show_values, systemctl

# Timeout for starting or stopping an engine's units, in seconds. corosync waits for the network when it starts, and an
# engine waits for its groups when it stops.
UNIT_SECONDS = 180.0


class PendingHandover(NamedTuple):
    """Why a node's hand-over for maintenance is not complete.

    text: the reason; empty if it is complete. busy: a resource is starting or stopping, under its own timeout.
    """

    text: str = ""
    busy: bool = False


class Withdrawal(abc.ABC):
    """Takes this node out of service for maintenance, and puts it back.

    The methods are idempotent, and raise ProcessError, OSError and MoveError.
    units: the systemd units that are enabled and running on a node in service. advice: a hint for the administrator.
    """

    units: Sequence[str] = ()
    advice = ""

    @abc.abstractmethod
    def is_running(self) -> bool:
        """Return whether the engine runs on this node."""

    @abc.abstractmethod
    def is_withdrawn(self) -> bool:
        """Return whether the engine gives this node no group, because it is stopped or has the node in standby."""

    def quorum_problem(self) -> str:
        """Return why the cluster would lose its quorum if this node were switched off; empty if it would keep it."""
        return ""

    def announce(self, is_entering: bool) -> None:
        """Publish that this node enters or leaves maintenance, if the health messages do not carry that."""
        del is_entering

    @abc.abstractmethod
    def withdraw(self) -> None:
        """Stop the engine from giving this node any group, also after a reboot."""

    @abc.abstractmethod
    def remaining(self) -> PendingHandover:
        """Return what still runs on this node after withdraw(), or does not run on another node yet."""

    def is_restored(self) -> bool:
        """Return whether resume() has nothing left to do: the engine's units are all enabled and running."""
        states = show_values("ActiveState,UnitFileState", self.units, UNIT_SECONDS)
        return set(states) <= {*RUNNING, "enabled", "static"}

    def lacks_quorum(self) -> bool:
        """Return whether the running engine starts no group because too many nodes are missing."""
        return False

    def resume(self, force: bool = False) -> None:
        """Enable and start the engine, and let it give this node groups again. force: also without quorum."""
        del force
        systemctl(["enable", "--now", *self.units], UNIT_SECONDS)
