# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell the netlink events that concern the VIPs from those of containers, guests and routing daemons.

The numbers are those of the kernel's rtnetlink.h, if_link.h and netconf.h.
"""

import contextlib
import socket
import struct
import sys

from cloudvip.base.config import Config
from cloudvip.base.interfaces import TABLES, vip_interfaces
from cloudvip.base.netlink import FOREIGN, INTERFACE, OTHER, NetlinkWatcher, attributes
from cloudvip.core.router.routes import METRIC

_NEW_LINK = 16
_DELETED_LINK = 17
_ADDRESSES = (20, 21)
_ROUTES = (24, 25)
_SETTINGS = (80, 81)
_MAC = 1
_NAME = 3
_LINK_INFO = 18
_KIND = 1
_LOCAL_ADDRESS = 2
_INDEX_OF_SETTING = 1
_LOOPBACK = 1
_DESTINATION = 1
_OUTGOING = 4
_METRIC = 6
_TABLE = 15
# The main routing table.
_MAIN = 254
# The route protocol `kernel`.
_KERNEL = 2
# The route protocols kernel, boot, static, ra and dhcp.
_STATIC = (2, 3, 4, 9, 16)
# The kinds of links that come and go with containers and guests. Any other link may be the uplink of a VIP's bridge.
_GUEST_KINDS = (b"veth", b"netkit", b"tun", b"bridge", b"dummy", b"macvlan", b"macvtap")


def filter_events(watcher: NetlinkWatcher, config: Config) -> None:
    """Make a watcher ignore the events that do not concern this configuration. Raises ConfigError."""
    if getattr(watcher.rate, "config", None) is not config:
        with contextlib.suppress(OSError):
            watcher.rate = _Filter(config)


class _Filter:
    def __init__(self, config: Config) -> None:
        vips = [vip for group in config.groups.values() for vip in group.vips]
        nics = (config.site.get("members") or {}).get(config.node, {}).get("vnics", ())
        desired = vip_interfaces(config.file)
        own = (config.site.get("addresses") or {}).get(config.node)
        self.config = config
        self._names = {*(vip.interface for vip in vips), *(nic.get("interface") for nic in nics)}
        self._macs = {mac.replace(":", "") for mac in (*(vip.mac for vip in vips), *(each.mac for each in desired))}
        self._vips = {vip.address for vip in vips}
        self._own = {own, *(vip.primary for vip in vips)}
        self._copies_routes = any(each.copies_routes for each in desired)
        self._has_ipv6 = any(":" in vip for each in desired for vip in each.vips)
        # The names of the links that may matter, by index. A link counts until an event shows it to be a guest's.
        self._links = dict(socket.if_nameindex())

    def __call__(self, message: bytes) -> int:
        """Return FOREIGN, OTHER or INTERFACE. An empty message stands for events that are lost."""
        try:
            kind, family, index = struct.unpack_from("=4xH10xB3xi", message)
        except struct.error:
            with contextlib.suppress(OSError):
                self._links = dict(socket.if_nameindex())
            return INTERFACE
        if kind in (_NEW_LINK, _DELETED_LINK):
            # A bridge reports on its ports once more, in messages of its own family.
            return INTERFACE if family == socket.AF_UNSPEC and self._is_our_link(kind, index, message) else FOREIGN
        if kind in _ADDRESSES and family == socket.AF_INET:
            return self._rate_address(kind, index, message)
        if kind in _SETTINGS:
            index = struct.unpack_from("=4xi", attributes(message[20:])[_INDEX_OF_SETTING])[0]
        if kind in _ADDRESSES + _SETTINGS:
            # A negative index stands for all links.
            return OTHER if index < 0 or index in self._links else FOREIGN
        return OTHER if kind not in _ROUTES or self._is_our_route(message) else FOREIGN

    def _rate_address(self, kind: int, index: int, message: bytes) -> int:
        address = socket.inet_ntoa(attributes(message[24:])[_LOCAL_ADDRESS][4:])
        # Do not take the processor from a claim that is under way. Of a release, the peers must learn at once.
        if address in self._vips and (kind == _ADDRESSES[0] or index == _LOOPBACK):
            return OTHER
        if index in self._links or address in self._own:
            return INTERFACE
        # A router exempts the networks of all other links from SNAT.
        return OTHER if self.config.router else FOREIGN

    def _is_our_link(self, kind: int, index: int, message: bytes) -> bool:
        found = attributes(message[32:])
        name = found.get(_NAME, b"")[4:].rstrip(b"\0").decode("utf-8", "replace")
        is_guest = attributes(found.get(_LINK_INFO, b"")[4:]).get(_KIND, b"")[4:].rstrip(b"\0") in _GUEST_KINDS
        # A container's own interface is a veth like a guest's port, and only its name tells them apart.
        is_known = (
            name in self._names or name.startswith(("eth", "en")) or found.get(_MAC, b"")[4:10].hex() in self._macs
        )
        self._links.pop(index, None)
        if kind == _NEW_LINK and (is_known or not is_guest):
            self._links[index] = name
        return is_known or not is_guest

    def _is_our_route(self, message: bytes) -> bool:
        """Return whether the route is a default route, one of ours or of a subnet, or one that our tables may copy."""
        family, prefix, protocol = struct.unpack_from("=16xBB3xB", message)
        found = attributes(message[28:])
        table, index, metric = (
            int.from_bytes(found.get(key, b"")[4:], sys.byteorder) for key in (_TABLE, _OUTGOING, _METRIC)
        )
        if not prefix or table in TABLES or metric % (1 << 24) == METRIC:
            return True
        if table != _MAIN or protocol not in _STATIC:
            return False
        if family == socket.AF_INET6:
            return self._has_ipv6 and not found[_DESTINATION].startswith(b"\xfe\x80", 4)
        return index in self._links and (
            protocol == _KERNEL or (self._copies_routes and self._links[index] in self._names)
        )
