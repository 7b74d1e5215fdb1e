# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Find the static addresses that a node's network manager puts on its interfaces at boot.

Only the configuration that is in use counts, and only that of the given interfaces: an address on `lo`, as for direct
routing, or in a forgotten file does no harm. This runs on the nodes: Python 3.6 and the standard library only.
"""

import contextlib
import ipaddress
from typing import Collection, Dict, Iterator, Tuple

from . import managers
from .host import Host
from .managers import Run

# An address as it is written, and a description of the place.
_Found = Iterator[Tuple[str, str]]


def read(host: Host, interfaces: Collection[str], run: Run) -> Dict[str, str]:
    """Return, for each address, where it is configured. Raises NodeError."""
    sources = [_of_networkd(host, interfaces), _of_ifupdown(interfaces, run)]
    if "NetworkManager" in host.network_managers:
        sources.append(_of_network_manager(interfaces, run))
    found = {}
    for written, place in (each for source in sources for each in source):
        with contextlib.suppress(ValueError):
            found[str(ipaddress.ip_address(written.partition("/")[0].strip()))] = place
    return found


def _of_networkd(host: Host, interfaces: Collection[str]) -> _Found:
    files = [file for name, file in host.network_files.items() if name in interfaces]
    for file in files:
        for address, path in managers.networkd_addresses(file, ["/etc"]):
            is_generated = path.startswith("/run/") and "-netplan-" in path
            place = f"/etc/netplan, from which `netplan generate` writes {path}" if is_generated else path
            yield address, place


def _of_ifupdown(interfaces: Collection[str], run: Run) -> _Found:
    for name, address in managers.ifupdown_addresses(run):
        if name.partition(":")[0] in interfaces:
            yield address, f"`iface {name}` of /etc/network/interfaces or interfaces.d"


def _of_network_manager(interfaces: Collection[str], run: Run) -> _Found:
    for address, uuid in managers.network_manager_static(interfaces, run):
        yield address, f"NetworkManager's profile {uuid} (nmcli connection modify)"
