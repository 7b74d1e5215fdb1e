# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""The commands and files of a node that go into a report. None of these files is meant to contain a secret."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any, NamedTuple

from .._engines import ENGINES
from .._reports.status import STATUS

_AGENT = STATUS[0]
# In seconds. The agent waits for a cloud that does not answer.
_AGENT_TIMEOUT, _TIMEOUT = 120, 20
_JOURNAL = ("journalctl", "--quiet", "--no-pager", "--no-hostname", "--utc", "--output=short-iso-precise")
_OWN_UNITS = "cloudvip*"
_ENGINE_UNITS = [unit for engine in ENGINES.values() for unit in engine.units]

PACKAGES = [
    *(package for engine in ENGINES.values() for package in engine.packages),
    *("conntrackd", "conntrack-tools", "firewalld", "nftables", "NetworkManager", "network-manager", "systemd"),
]


class Source(NamedTuple):
    """A command to run, or else the file `name`.

    :param is_shown: whether it has a section of its own; otherwise the report is derived from it
    :param is_optional: whether a healthy node may lack the file or the program
    """

    name: str
    argv: tuple[str, ...] = ()
    is_shown: bool = True
    is_optional: bool = False

    def as_option(self) -> dict[str, Any]:
        """Return the entry for the option `sources` of the module `node_report`."""
        if not self.argv:
            return {"path": self.name}
        return {"argv": list(self.argv), "timeout": _AGENT_TIMEOUT if self.argv[0] == _AGENT else _TIMEOUT}


AGENT_VERSION = Source("the agent's version", (_AGENT, "--version"), is_shown=False)
VERDICT = Source("the verdict", STATUS, is_shown=False)
HISTORY = Source("history", (_AGENT, "history", "--json"), is_shown=False)
DOCTOR = Source("doctor", (_AGENT, "doctor", "--verbose"))
# It reaches further back than the journal that is shown. Claims that succeeded after a retry are no warnings.
CALLS = Source("failed calls", (*_JOURNAL, "--identifier=cloudvip", "--lines=3000"), is_shown=False)


def _of_engines() -> Iterator[Source]:
    """Yield the sources of every engine, because a node may run another one than its inventory says."""
    for engine in ENGINES.values():
        yield from (Source(argv[0], argv, is_optional=True) for argv in engine.state_commands)
        yield from (Source(path, is_optional=True) for path in engine.config_files)


# The journal comes last, so that it includes the calls that have just failed.
SOURCES = (
    AGENT_VERSION,
    VERDICT,
    HISTORY,
    DOCTOR,
    Source("status", (_AGENT, "status")),
    Source("/etc/cloudvip/config.json"),
    *_of_engines(),
    Source(
        "units", ("systemctl", "list-units", "--all", "--full", "--plain", "--no-legend", _OWN_UNITS, *_ENGINE_UNITS)
    ),
    Source("interfaces", ("ip", "address")),
    # A router may have a million routes.
    Source("routing", ("sh", "-c", "ip rule && ip route show table all | grep -vw 'table local' | head -n 200")),
    Source("clock", ("sh", "-c", "date --utc '+%F %T UTC' && echo \"up for $(cut -d. -f1 /proc/uptime) s\"")),
    Source("journal of the agent", (*_JOURNAL, "--identifier=cloudvip", "--lines=200")),
    Source("journal of the engine", (*_JOURNAL, *(f"--unit={unit}" for unit in _ENGINE_UNITS), "--lines=300")),
    # At the priority info, systemd logs each run of the timers.
    Source("problems of the agent's units", (*_JOURNAL, f"--unit={_OWN_UNITS}", "--priority=notice", "--lines=50")),
    CALLS,
)
