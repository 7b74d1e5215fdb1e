# SPDX-License-Identifier: GPL-3.0-or-later
"""One conntrackd, which exchanges connections with one other node. It keeps those of that node in a cache."""

import re
from typing import NamedTuple

from cloudvip.base import process

_CONFIGURATION = "/etc/cloudvip/conntrackd/{}.conf"
# A commit of as many connections as the kernel tracks takes some seconds.
_SECONDS = 30.0


class Counts(NamedTuple):
    """How many connections the daemon knows of this node and of the other one. changes: grows with each of those."""

    own: int
    cached: int
    changes: int


class Conntrackd:
    """All of its methods raise ProcessError."""

    def __init__(self, peer: str) -> None:
        self._configuration = _CONFIGURATION.format(peer)

    def _run(self, *arguments: str) -> str:
        return process.run(["conntrackd", "-C", self._configuration, *arguments], timeout=_SECONDS).decode(
            "ascii", "replace"
        )

    def counts(self) -> Counts:
        """What it knows."""
        found = re.findall(r"(?:current active connections|connections (?:created|updated)):\s+(\d+)", self._run("-s"))
        if len(found) != 6:
            raise process.ProcessError("the statistics of conntrackd are not understood")
        own, _own_created, _own_updated, cached, created, updated = map(int, found)
        return Counts(own, cached, created + updated)

    def commit(self) -> None:
        """Put the other node's connections into the kernel."""
        self._run("-c")

    def forget(self) -> None:
        """Forget the other node's connections."""
        self._run("-f", "external")

    def send_all(self) -> None:
        """Send all connections of this node. By itself, the daemon does not pass on what it has committed."""
        self._run("-R")
        self._run("-B")

    def ask_for_all(self) -> None:
        """Have the other node send all of its connections."""
        self._run("-n")
