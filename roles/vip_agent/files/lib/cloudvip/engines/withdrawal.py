# SPDX-License-Identifier: GPL-3.0-or-later
"""What `cloudvip maintenance` needs from an engine: to take this node out of service, and to put it back."""

import abc
from typing import List, NamedTuple, Sequence

from cloudvip.base.systemd import RUNNING, systemctl

# Seconds. A starting corosync waits for the network, and a stopping engine for its groups.
UNIT_SECONDS = 180.0


class Remaining(NamedTuple):
    """text: why the hand-over is not complete, or empty. busy: something starts or stops within its own time limit."""

    text: str = ""
    busy: bool = False


class Withdrawal(abc.ABC):
    """The methods raise ProcessError, OSError and MoveError, and may be called repeatedly.

    units: those that run and are enabled on a node in service. advice: what the user has to know during the work.
    """

    units: Sequence[str] = ()
    advice = ""

    @abc.abstractmethod
    def is_running(self) -> bool:
        """Whether the engine runs on this node."""

    @abc.abstractmethod
    def is_withdrawn(self) -> bool:
        """Whether the engine gives this node no group: it is stopped, or has the node in standby."""

    @abc.abstractmethod
    def electable(self, group: str, nodes: Sequence[str]) -> List[str]:
        """Those of the fit nodes that the engine could give the group. Raises MoveError if there is none.

        A node that reports no verdict passes for fit, although it may be down.
        """

    def quorum_problem(self) -> str:
        """Why the cluster would stop if this node were switched off; empty if it would go on."""
        return ""

    def announce(self, is_entering: bool) -> None:
        """Publish whether this node enters maintenance, if the other nodes do not learn that from its health."""
        del is_entering

    @abc.abstractmethod
    def withdraw(self) -> None:
        """Have the engine give this node no group, also after a reboot."""

    @abc.abstractmethod
    def remaining(self) -> Remaining:
        """What still runs here after withdraw(), or does not yet run elsewhere."""

    def is_restored(self) -> bool:
        """Whether resume() has nothing left to do on a node that is not withdrawn."""
        shown = systemctl(["show", "--property=ActiveState,UnitFileState", "--value", *self.units], UNIT_SECONDS)
        return set(shown.decode("ascii", "replace").split()) <= {*RUNNING, "enabled", "static"}

    def resume(self) -> None:
        """Enable and start the engine, and let it give this node groups again."""
        systemctl(["enable", "--now", *self.units], UNIT_SECONDS)
