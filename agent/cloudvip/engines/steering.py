# SPDX-License-Identifier: GPL-3.0-or-later
"""The interface through which a planned move controls an engine."""

import abc
from typing import NamedTuple


class MoveError(Exception):
    """A planned move is refused. The message gives the reason and the remedy."""


class MoveProgress(NamedTuple):
    """The progress of a planned move, as the engine reports it.

    holder: the node on which the group has finished starting; empty while there is none. failure: why the group cannot
    reach the target. busy: a resource is starting or stopping, under its own timeout.
    """

    holder: str = ""
    failure: str = ""
    busy: bool = False


class Steering(abc.ABC):
    """Controls the engine during one planned move of one group. The methods raise ProcessError and OSError.

    source: the node that holds the group. target: the node that is to hold it; empty if the engine chooses.
    """

    source = target = ""

    @abc.abstractmethod
    def begin(self) -> None:
        """Instruct the engine to move the group."""

    @abc.abstractmethod
    def progress(self) -> MoveProgress:
        """Return the current progress of the move, within about a second."""

    @abc.abstractmethod
    def end(self) -> None:
        """Undo the instruction that begin() gave the engine. This is idempotent, and safe without begin()."""
