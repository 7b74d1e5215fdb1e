# SPDX-License-Identifier: GPL-3.0-or-later
"""Find what a health check depends on: the addresses that it connects to, and the systemd services that answer it."""

import contextlib
import os
import socket
import struct
from typing import Iterator, List, Set

from cloudvip.base.systemd import unit_of_process
from cloudvip.core.checks import Check, process_has_name, target

_LISTEN = "0A"


def addresses(check: Check) -> List[str]:
    """Return the resolved IP addresses that a health check connects to."""
    found = target(check)
    try:
        return sorted({str(entry[4][0]) for entry in socket.getaddrinfo(*found)}) if found else []
    except (OSError, UnicodeError):
        return []


def units(check: Check) -> List[str]:
    """Return the systemd services whose processes make a check pass. "" stands for a process outside of any service."""
    found = target(check)
    if found:
        sockets = _listening({address for address in addresses(check) if _is_local(address)}, found[1])
        pids = [pid for pid in _pids() if sockets and sockets & _open_files(pid)]
    else:
        name = check.definition.get("process")
        pids = [pid for pid in _pids() if name and process_has_name(pid, name)]
    return sorted({unit_of_process(pid) for pid in pids})


def _pids() -> Iterator[str]:
    return (name for name in os.listdir("/proc") if name.isdigit())


def _is_local(address: str) -> bool:
    """Return whether this node has `address`: only then is it the source for itself. No packet is sent."""
    family = socket.AF_INET6 if ":" in address else socket.AF_INET
    with contextlib.suppress(OSError), socket.socket(family, socket.SOCK_DGRAM) as probe:
        probe.connect((address, 9))
        return address.startswith("127.") or probe.getsockname()[0] == address
    return False


def _listening(local: Set[str], port: int) -> Set[str]:
    """Return the TCP sockets that listen on `port` of the `local` addresses, named as in /proc/PID/fd."""
    if not local:
        return set()
    found = set()
    for table, family in (("tcp", socket.AF_INET), ("tcp6", socket.AF_INET6)):
        with contextlib.suppress(OSError), open(f"/proc/net/{table}", encoding="ascii") as stream:
            for row in (line.split() for line in list(stream)[1:]):
                host, _colon, number = row[1].partition(":")
                if row[3] == _LISTEN and int(number, 16) == port:
                    words = [int(host[at : at + 8], 16) for at in range(0, len(host), 8)]
                    bound = socket.inet_ntop(family, struct.pack(f"={len(words)}I", *words))
                    if not any(words) or bound.replace("::ffff:", "") in local:
                        found.add(f"socket:[{row[9]}]")
    return found


def _open_files(pid: str) -> Set[str]:
    found = set()
    with contextlib.suppress(OSError):
        for descriptor in os.listdir(f"/proc/{pid}/fd"):
            with contextlib.suppress(OSError):
                found.add(os.readlink(f"/proc/{pid}/fd/{descriptor}"))
    return found
