# SPDX-License-Identifier: GPL-3.0-or-later
"""The veth links between the emulated network and its instances. `ip` is an IPRoute in the network's namespace."""

from __future__ import annotations

import contextlib
import errno
from collections.abc import Iterator
from ipaddress import IPv4Address
from pathlib import Path

from pyroute2 import IPRoute, NetlinkError

from lab.fabric import ns
from lab.fabric.plan import port_name
from lab.fabric.view import Port

UPLINK = "cvlup0"
UPLINK_HOST = "cvlup1"
UPLINK_ADDRESS = "198.18.255.1"
UPLINK_HOST_ADDRESS = "198.18.255.2"
UPLINK_PREFIX = 30


def sysctl(key: str, value: int) -> None:
    """Set a sysctl below /proc/sys/net in the calling thread's network namespace."""
    Path("/proc/sys/net", key).write_text(f"{value}\n", encoding="ascii")


@contextlib.contextmanager
def ignore_missing_link() -> Iterator[None]:
    """Ignore ENODEV: the kernel removes a dead node's links asynchronously, so they can vanish between two calls."""
    try:
        yield
    except NetlinkError as error:
        if error.code != errno.ENODEV:
            raise


def index_of(ip: IPRoute, name: str) -> int:
    """Return a link's interface index. Raises OSError (ENODEV) if there is no such link."""
    found = ip.link_lookup(ifname=name)
    if not found:
        raise OSError(errno.ENODEV, f"{name}: no such link")
    return int(found[0])


def connect_uplink(ip: IPRoute) -> None:
    """Bring up the link from the emulated network to the host, and route all traffic that leaves the lab through it."""
    uplink = index_of(ip, UPLINK)
    ip.addr("add", index=uplink, address=UPLINK_ADDRESS, prefixlen=UPLINK_PREFIX)
    ip.link("set", index=uplink, state="up")
    ip.route("add", dst="default", gateway=UPLINK_HOST_ADDRESS)


def add(ip: IPRoute, port: Port, netns: Path, mtu: int) -> None:
    """Create a VNIC's veth pair, with one end in the instance's namespace `netns`. Both ends are down."""
    name = port_name(port.instance, port.interface)
    with open(netns, "rb") as target:
        peer = {"ifname": port.interface, "mtu": mtu, "address": port.mac, "net_ns_fd": target.fileno()}
        ip.link("add", ifname=name, kind="veth", mtu=mtu, peer=peer)


def remove(ip: IPRoute, name: str) -> None:
    """Delete a veth pair by the name of its end in the emulated network. Does nothing if it is already gone."""
    with ignore_missing_link():
        for index in ip.link_lookup(ifname=name):
            ip.link("set", index=index, state="down")
            ip.link("del", index=index)


def configure(port: Port, netns: Path, prefix: int, gateway: IPv4Address | None) -> None:
    """Configure the instance's end as DHCP would: with its address, and the default route if a gateway is given."""
    with ns.enter(netns), IPRoute() as inside:
        inside.link("set", index=index_of(inside, "lo"), state="up")
        index = index_of(inside, port.interface)
        inside.addr("add", index=index, address=str(port.address), prefixlen=prefix)
        inside.link("set", index=index, state="up")
        if gateway:
            inside.route("add", dst="default", gateway=str(gateway))


def configure_ipv6(port: Port, netns: Path, gateway: str) -> None:
    """Give the instance the default route, as a router's advertisement would, and its address if it has one."""
    with ns.enter(netns), IPRoute() as inside:
        index = index_of(inside, port.interface)
        if port.ipv6:
            sysctl(f"ipv6/conf/{port.interface}/accept_dad", 0)
            inside.addr("add", index=index, address=str(port.ipv6), prefixlen=128)
        inside.route("add", dst="::/0", gateway=gateway, oif=index)
