# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Find the IPv4 addresses that a node has now, and would lack after a reboot.

An address persists if a network manager's configuration has it, or if the last boot has added it. The second test
covers the user's own scripts and units. This runs on the nodes: Python 3.6 and the standard library only.
"""

import re
import socket
import struct
from typing import Collection, Dict, FrozenSet, Iterator, Mapping, NamedTuple, Sequence, Set, Tuple

from . import managers
from .managers import IPV4, Run

# From the kernel's netlink.h, rtnetlink.h and if_addr.h.
_NEW_ADDRESS = 20
_GET_ADDRESS = 22
_DUMP_REQUEST = 0x301
_LOCAL = 2
_CACHE_INFO = 6


class Persistence(NamedTuple):
    """The origins of a node's IPv4 addresses.

    :param unmanaged: the addresses that are in no network manager's configuration for the boot
    :param transient: the unmanaged addresses that were added after the boot, or by Oracle's oci-utils
    :param connected: the interfaces on which NetworkManager has activated a profile, even a temporary one
    :param routes: the destinations of the routes through a gateway, for each interface with a transient address
    """

    unmanaged: FrozenSet[str] = frozenset()
    transient: FrozenSet[str] = frozenset()
    connected: FrozenSet[str] = frozenset()
    routes: Mapping[str, Sequence[str]] = {}


def read(run: Run, addresses: Mapping[str, Collection[str]], has_nm: bool, networkd_status: str) -> Persistence:
    """Classify the `addresses` of each interface.

    :param has_nm: whether NetworkManager runs
    :param networkd_status: the output of `networkctl status`, if systemd-networkd runs
    """
    connected = _connected(run) if has_nm else frozenset()
    managed_interfaces = {"lo", *managers.legacy_interfaces(run)}
    # nm-cloud-setup makes its temporary profiles again at every boot.
    if connected and run(["systemctl", "is-enabled", "nm-cloud-setup.service"]).strip() == "enabled":
        managed_interfaces |= connected
    unmanaged = {address for name in addresses.keys() - managed_interfaces for address in addresses[name]}
    unmanaged -= _of_networkd(networkd_status)
    if connected:
        unmanaged -= set(managers.network_manager_ipv4(run))
    # oci-utils saves nothing, and gives each of its addresses a rule. Its daemon may have been switched off since.
    of_oci_utils = re.findall(rf"from ({IPV4}) lookup ort\d", run(["ip", "-4", "rule", "show"]))
    transient = unmanaged & _added_after_boot(run).union(of_oci_utils)
    shown = run(["ip", "-4", "route", "show", "protocol", "boot"]) if transient else ""
    added = re.findall(r"(?m)^(\S+) via \S+ dev (\S+)", shown)
    affected = (name for name, own in addresses.items() if transient.intersection(own))
    routes = {name: [destination for destination, device in added if device == name] for name in affected}
    return Persistence(frozenset(unmanaged), frozenset(transient), connected, routes)


def _connected(run: Run) -> FrozenSet[str]:
    return frozenset(re.findall(r"(?m)^(.+):connected$", run(["nmcli", "--get-values", "DEVICE,STATE", "device"])))


def _of_networkd(status: str) -> Set[str]:
    """Return the addresses that systemd-networkd has leased, or has in its active files and their drop-ins."""
    found = set(re.findall(rf"({IPV4}) \(DHCP", status))
    for file in re.findall(r"Network File: (/\S+)", status):
        for written, _path in managers.networkd_addresses(file, ["/etc", "/run"]):
            found.update(re.findall(rf"^{IPV4}", written))
    return found


def _added_after_boot(run: Run) -> Set[str]:
    """Return the addresses that are younger than multi-user.target. cloud-init runs its one-time scripts after that."""
    shown = run(["systemctl", "show", "--value", "--property=ActiveEnterTimestampMonotonic", "multi-user.target"])
    booted = int(shown) / 1e6 if shown.strip().isdigit() else 0
    return {address for address, created in creation_times().items() if created > booted} if booted else set()


def creation_times() -> Dict[str, float]:
    """Return when the kernel has created each IPv4 address, in seconds of the monotonic clock. `ip` omits that."""
    found: Dict[str, float] = {}
    with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, socket.NETLINK_ROUTE) as channel:
        channel.settimeout(10)
        channel.send(struct.pack("=IHHIIB7x", 24, _GET_ADDRESS, _DUMP_REQUEST, 0, 0, socket.AF_INET))
        while True:
            for kind, message in _records(channel.recv(65536), "=IH10x"):
                if kind != _NEW_ADDRESS:
                    return found
                # The attributes follow a struct ifaddrmsg.
                attributes = dict(_records(message[8:], "=HH"))
                if _LOCAL in attributes and _CACHE_INFO in attributes:
                    (hundredths,) = struct.unpack_from("=8xI", attributes[_CACHE_INFO])
                    found[socket.inet_ntoa(attributes[_LOCAL])] = hundredths / 100


def _records(data: bytes, header: str) -> Iterator[Tuple[int, bytes]]:
    """Yield the type and the payload of netlink messages or attributes, whose header has their length and type."""
    while data:
        length, kind = struct.unpack_from(header, data)
        yield kind, data[struct.calcsize(header) : length]
        data = data[(length + 3) & ~3 :]
