# SPDX-License-Identifier: GPL-3.0-or-later
"""Read and validate the node's configuration, /etc/cloudvip/config.json."""

from typing import Any

from cloudvip.base.config import CONFIG_FILE, Config, ConfigError, Reader, is_group_name, is_mac, read
from cloudvip.base.model import Group, Vip
from cloudvip.clouds import CLOUDS

_VERSION = 1
_ADDRESS = "an IPv4 or IPv6 address"


def _address(reader: Reader) -> str:
    """Return the `address` field in the kernel's canonical notation, so that addresses can be compared as strings."""
    # Lazy import: the monitor of a held group runs every few seconds, and does not read the configuration.
    import socket

    value = reader.text("address", bool, _ADDRESS)
    family = socket.AF_INET6 if ":" in value else socket.AF_INET
    try:
        return socket.inet_ntop(family, socket.inet_pton(family, value))
    except (OSError, ValueError):
        raise reader.error("address", _ADDRESS) from None


def _vip(reader: Reader, by_mac: bool) -> Vip:
    address = _address(reader)
    reader.text("name", bool, "a name")
    reader.number("prefix", 1, 128 if ":" in address else 32)
    reader.text("interface", bool, "the name of an interface")
    reader.text("mac", is_mac, "a MAC address in lower case such as 02:00:17:aa:bb:cc")
    if "primary" in reader.names():
        reader.text("primary", bool, _ADDRESS)
    return Vip.from_json(dict(reader.values(), address=address, by_mac=by_mac))


def parse(data: Any, where: str) -> Config:
    """Turn decoded JSON into a Config. `where` names the file in messages. Raises ConfigError."""
    top = Reader(data, where)
    if "format" not in data:
        from cloudvip.base import migrations

        top = Reader(migrations.config(data), where)
    top.number("version", _VERSION, _VERSION)
    cloud = top.text("cloud", lambda value: value in CLOUDS, "one of: " + ", ".join(CLOUDS))
    groups = top.object("groups")
    parsed = {}
    for name in groups.names():
        if not is_group_name(name):
            raise ConfigError(f"{where}.groups: {name!r}: expected letters, digits, '.', '_' or '-'")
        group = groups.object(name)
        revision = group.text("revision", bool, "a text")
        parsed[name] = Group(name, revision, tuple(_vip(vip, CLOUDS[cloud].by_mac) for vip in group.objects("vips")))
    routers = top.object("vrrp")
    owners = top.object("nodes")
    vrrp = {name: routers.number(name, 1, 255) for name in routers.names()}
    router = top.values().get("router") is not False
    nodes = {owner: owners.text(owner, bool, "the name of a node") for owner in owners.names()}
    cluster, node = (top.optional_text(key) or "" for key in ("cluster", "node"))
    return Config(cloud, CLOUDS[cloud].exclusive, top, parsed, vrrp, router, nodes, cluster, node)


def load(path: str = CONFIG_FILE) -> Config:
    """Load the configuration file. Raises ConfigError, also if the file does not exist."""
    return parse(read(path), path)
