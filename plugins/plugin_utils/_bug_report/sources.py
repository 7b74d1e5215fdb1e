# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""The commands and files that a bug report collects on each node. None of these files should contain a secret."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any, NamedTuple

from .._engines import ENGINES
from .._reports.status import STATUS

_AGENT = STATUS[0]
# Command timeouts, in seconds. The agent's is longer, because it may have to wait for an unresponsive cloud API.
_AGENT_TIMEOUT = 120
_TIMEOUT = 20
_JOURNAL = ("journalctl", "--quiet", "--no-pager", "--no-hostname", "--utc", "--output=short-iso-precise")
_OWN_UNITS = "cloudvip*"
_ENGINE_UNITS = [unit for engine in ENGINES.values() for unit in engine.units]
_PROTECTIONS = """
echo "SELinux: $(getenforce 2>/dev/null || echo not installed)"
id -Z 2>/dev/null | sed 's/^/context of this run: /'
echo "fapolicyd: $(test -e /run/fapolicyd.pid && echo running || echo not running)"
echo "FIPS mode: $(grep -qs 1 /proc/sys/crypto/fips_enabled && echo on || echo off)"
"""
# Reads the audit log or, without auditd, the journal. ausearch would add the command lines, in hex, where no secret can
# be masked. A permissive keepalived logs all the time, so those records have a limit of their own. fapolicyd's denial
# has its file in a later record of the same event.
_DENIALS = r"""
log=${1:-/var/log/audit/audit.log}
if test -e "$log"; then tail --quiet --bytes=4M "$log.1" "$log" 2>/dev/null
else journalctl --quiet --no-hostname --utc --lines=5000 _TRANSPORT=audit _TRANSPORT=kernel
fi | awk '
  { sub(/\035.*/, ""); sub(/ cmdline=.* scontext=/, " scontext="); sub(/^node=[^ ]* /, "") }
  /^type=(EXECVE|PROCTITLE|USER_CMD) / { next }
  /^type=FANOTIFY / { event = $2 }
  /avc: +denied.* permissive=1/ { allowed[a++] = $0; next }
  /avc: +denied|SELINUX_ERR|FANOTIFY/ || ($1 == "type=PATH" && $2 == event) { denied[d++] = $0 }
  END {
    for (i = d > 40 ? d - 40 : 0; i < d; i++) print denied[i]
    for (i = a > 10 ? a - 10 : 0; i < a; i++) print allowed[i]
  }'
"""

PACKAGES = [
    *(package for engine in ENGINES.values() for package in engine.packages),
    "conntrackd",
    "conntrack-tools",
    "firewalld",
    "nftables",
    "NetworkManager",
    "network-manager",
    "systemd",
    "selinux-policy",
    "fapolicyd",
]


class Source(NamedTuple):
    """One input of the bug report: the command `argv` or, if that is empty, the file at the path `name`.

    :param is_shown: whether the output gets its own section; otherwise it is only used to build other sections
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
CONFIG = Source("/etc/cloudvip/config.json")
DOCTOR = Source("doctor", (_AGENT, "doctor", "--verbose"))
# The journal to search for failed API calls. It reaches further back than the one that is shown, and has all
# priorities, because a claim that succeeded after a retry is not logged as a warning.
CALLS = Source("failed calls", (*_JOURNAL, "--identifier=cloudvip", "--lines=3000"), is_shown=False)
DENIALS = Source("denials by SELinux and fapolicyd", ("sh", "-c", _DENIALS, "sh"))


def _engine_sources() -> Iterator[Source]:
    """Yield the state commands and configuration files of all engines: a node may not run the inventory's engine."""
    for engine in ENGINES.values():
        yield from (Source(argv[0], argv, is_optional=True) for argv in engine.state_commands)
        yield from (Source(path, is_optional=True) for path in engine.config_files)


# The journals are read last, so that they include the API calls that have just failed in doctor and status.
SOURCES = (
    AGENT_VERSION,
    VERDICT,
    HISTORY,
    DOCTOR,
    Source("status", (_AGENT, "status")),
    CONFIG,
    *_engine_sources(),
    Source(
        "units", ("systemctl", "list-units", "--all", "--full", "--plain", "--no-legend", _OWN_UNITS, *_ENGINE_UNITS)
    ),
    Source("interfaces", ("ip", "address")),
    # Limit the output, because a router may have a million routes.
    Source("routing", ("sh", "-c", "ip rule && ip route show table all | grep -vw 'table local' | head -n 200")),
    Source("clock", ("sh", "-c", "date --utc '+%F %T UTC' && echo \"up for $(cut -d. -f1 /proc/uptime) s\"")),
    Source("protections", ("sh", "-c", _PROTECTIONS)),
    DENIALS,
    Source("journal of the agent", (*_JOURNAL, "--identifier=cloudvip", "--lines=200")),
    Source("journal of the engine", (*_JOURNAL, *(f"--unit={unit}" for unit in _ENGINE_UNITS), "--lines=300")),
    # Priority `notice` and above, because systemd logs every timer run at `info`.
    Source("problems of the agent's units", (*_JOURNAL, f"--unit={_OWN_UNITS}", "--priority=notice", "--lines=50")),
    CALLS,
)
