# SPDX-License-Identifier: GPL-3.0-or-later
"""Control the conntrackd instance that synchronizes tracked connections with one peer, and caches the peer's."""

import os
import re
from typing import NamedTuple, Optional

from cloudvip.base import process

_CONFIGURATION = "/etc/cloudvip/conntrackd/{}.conf"
_SOCKET = "/run/cloudvip-conntrackd-{}/socket"
# Timeout of a conntrackd command, in seconds. Committing a full connection table takes several seconds.
_SECONDS = 30.0


class ConnectionCounts(NamedTuple):
    """conntrackd's statistics.

    own: this node's connections. cached: the peer's connections. changes: the cache entries ever created or updated.
    """

    own: int
    cached: int
    changes: int


class Conntrackd:
    """Client of the conntrackd instance for one peer. Its commands raise ProcessError."""

    def __init__(self, peer: str) -> None:
        self._configuration = _CONFIGURATION.format(peer)
        self._socket = _SOCKET.format(peer)

    def started_at(self) -> Optional[int]:
        """Return when the daemon has created its socket, or None if it does not run. This starts no process."""
        try:
            return os.stat(self._socket).st_mtime_ns
        except OSError:
            return None

    def _run(self, *arguments: str) -> str:
        return process.run(["conntrackd", "-C", self._configuration, *arguments], timeout=_SECONDS).decode(
            "ascii", "replace"
        )

    def counts(self) -> ConnectionCounts:
        found = re.findall(r"(?:current active connections|connections (?:created|updated)):\s+(\d+)", self._run("-s"))
        if len(found) != 6:
            raise process.ProcessError("the statistics of conntrackd cannot be parsed")
        own, _own_created, _own_updated, cached, created, updated = map(int, found)
        return ConnectionCounts(own, cached, created + updated)

    def commit(self) -> None:
        """Commit the peer's cached connections to the kernel's connection tracking table."""
        self._run("-c")

    def flush_cache(self) -> None:
        self._run("-f", "external")

    def send_all(self) -> None:
        """Send all of the kernel's connections to the peer. conntrackd does not pass on committed ones by itself."""
        self._run("-R")
        self._run("-B")

    def request_resync(self) -> None:
        self._run("-n")
