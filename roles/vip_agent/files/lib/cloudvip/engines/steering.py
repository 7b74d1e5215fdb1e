# SPDX-License-Identifier: GPL-3.0-or-later
"""What a planned move asks of an engine."""

import abc
from typing import NamedTuple


class MoveError(Exception):
    """A planned move is refused. The text says why, and what to do."""


class Progress(NamedTuple):
    """How far the engine has come.

    holder: the node on which it has finished starting the group; empty while there is none. failure: why the group
    does not get to the target. busy: something starts or stops, within a time limit of its own.
    """

    holder: str = ""
    failure: str = ""
    busy: bool = False


class Steering(abc.ABC):
    """One planned move of one group. The methods raise ProcessError and OSError.

    source: the node that holds the group. target: the one that is to hold it; empty if the engine chooses.
    """

    source = target = ""

    @abc.abstractmethod
    def begin(self) -> None:
        """Tell the engine to move the group."""

    @abc.abstractmethod
    def progress(self) -> Progress:
        """Look how far it has come. Returns within a second or so."""

    @abc.abstractmethod
    def end(self) -> None:
        """Take back what begin() has told the engine. It may be called again, and without begin()."""
