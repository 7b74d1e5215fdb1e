# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Read the keys of a VIP that say how a router treats its subnet: ``networks``, ``snat`` and ``isolated``."""

from __future__ import annotations

from collections.abc import Mapping
from ipaddress import IPv4Address, IPv4Network
from typing import Any, NamedTuple

from .._base.problems import Problems, checked_entry, read_entries, read_text
from .._base.values import switch
from .routes import parse_destination

ROUTER_KEYS = ("networks", "snat", "isolated")
KEYS = ("name", "destination", "via")
_REQUIRED = {"name": "a name, such as name: customer1", "destination": "an IPv4 network, such as 192.0.2.0/24"}
_EXAMPLE = "{name: customer1, destination: 192.0.2.0/24}"
_SPECIAL = {
    IPv4Network("127.0.0.0/8"): "the node's loopback addresses",
    IPv4Network("169.254.0.0/16"): "the link-local addresses, where a cloud has its metadata service",
    IPv4Network("224.0.0.0/3"): "the multicast and reserved addresses",
}


class StaticNetwork(NamedTuple):
    """A network that is reached through the subnet of a VIP.

    :param label: the entry's name in error messages
    :param via: the next hop; None for the subnet's gateway
    """

    label: str
    name: str
    destination: IPv4Network
    via: IPv4Address | None


class RouterSettings(NamedTuple):
    """A VIP's router settings: the networks reached through its subnet, SNAT, and isolation."""

    networks: tuple[StaticNetwork, ...] = ()
    snat: bool = False
    isolated: bool = False


def parse_router_settings(given: Mapping[str, Any], label: str, version: int, problems: Problems) -> RouterSettings:
    """Parse a VIP's keys ``networks``, ``snat`` and ``isolated``. Invalid values are reported and left out."""
    switches = {key: switch(given.get(key, False)) for key in ("snat", "isolated")}
    for key in (key for key, value in switches.items() if value is None):
        problems.add(f"{label}.{key}", given[key], "true or false")
    expectation = f"a list of networks, such as [{_EXAMPLE}]"
    entries = read_entries(f"{label}.networks", given.get("networks"), KEYS, expectation, problems)
    networks = tuple(filter(None, (_network(entry, where, problems) for where, entry in entries)))
    settings = RouterSettings(networks, bool(switches["snat"]), bool(switches["isolated"]))
    for key in (key for key in ROUTER_KEYS if version == 6 and getattr(settings, key)):
        problems.add(f"{label}.{key}", given[key], "that key on an IPv4 VIP: routers forward only IPv4")
    return settings


def _network(entry: object, label: str, problems: Problems) -> StaticNetwork | None:
    if not isinstance(entry, Mapping):
        problems.add(label, entry, f"a mapping, such as {_EXAMPLE}")
        return None
    before = len(problems.messages)
    label, given = checked_entry(entry, label, KEYS, _REQUIRED, problems)
    name = read_text(f"{label}.name", given["name"], problems) if "name" in given else None
    destination = via = None
    if "destination" in given:
        destination = parse_destination(str(given["destination"]).strip(), f"{label}.destination", problems)
    for special, what in _SPECIAL.items():
        if destination and destination.overlaps(special):
            problems.add(f"{label}.destination", given["destination"], f"a network apart from {special}, {what}")
            break
    if "via" in given:
        try:
            via = IPv4Address(str(given["via"]).strip())
        except ValueError:
            problems.add(f"{label}.via", given["via"], "the IPv4 address of a router in the VIP's subnet")
    if len(problems.messages) > before or not name or not destination:
        return None
    return StaticNetwork(label, name, destination, via)
