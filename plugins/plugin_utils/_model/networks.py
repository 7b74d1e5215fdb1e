# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Read the keys of a VIP that say how a router treats its subnet: ``networks``, ``snat`` and ``isolated``."""

from __future__ import annotations

import json
import re
from collections.abc import Collection, Iterable, Mapping
from functools import lru_cache
from ipaddress import IPv4Address, IPv4Network
from typing import Any, NamedTuple, cast

from .._base.problems import Problems, checked_entry, read_entries, read_text
from .._base.types import Model, ModelNetwork, ModelSubnet
from .._base.values import switch
from .filters import PEER_KEYS, FilterParser, NetworkRule
from .routes import parse_destination

ROUTER_KEYS = ("networks", "snat", "isolated")
KEYS = ("name", "destination", "via", "mapped_to", *PEER_KEYS)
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
    :param known_as: the addresses by which everybody else knows it: `mapped_to`, or else `destination`
    :param filters: the rules of `inbound` and `outbound`. All connections pass in a direction that is missing
    :param raw: the values from the inventory, by key
    """

    label: str
    name: str
    destination: IPv4Network
    via: IPv4Address | None
    known_as: IPv4Network
    filters: Mapping[str, tuple[NetworkRule, ...]]
    raw: Mapping[str, Any]

    @property
    def is_mapped(self) -> bool:
        """Whether the routers translate its addresses."""
        return self.known_as != self.destination

    def as_data(self) -> ModelNetwork:
        """Return the network as the model has it."""
        data = {"name": self.name, "destination": str(self.destination)}
        data |= {"via": str(self.via)} if self.via else {}
        data |= {"mapped_to": str(self.known_as)} if self.is_mapped else {}
        filters = {key: [rule.as_data() for rule in rules] for key, rules in self.filters.items()}
        return cast("ModelNetwork", data | filters)


class RouterSettings(NamedTuple):
    """A VIP's router settings: the networks reached through its subnet, SNAT, and isolation."""

    networks: tuple[StaticNetwork, ...] = ()
    snat: bool = False
    isolated: bool = False

    @property
    def is_stateful(self) -> bool:
        """Whether a router has to see both directions of a connection."""
        return self.snat or any(network.filters for network in self.networks)


def parse_router_settings(given: Mapping[str, Any], label: str, version: int, problems: Problems) -> RouterSettings:
    """Parse a VIP's keys ``networks``, ``snat`` and ``isolated``. Invalid values are reported and left out."""
    switches = {key: switch(given.get(key, False)) for key in ("snat", "isolated")}
    for key in (key for key, value in switches.items() if value is None):
        problems.add(f"{label}.{key}", given[key], "true or false")
    expectation = f"a list of networks, such as [{_EXAMPLE}]"
    entries = read_entries(f"{label}.networks", given.get("networks"), KEYS, expectation, problems)
    parser = FilterParser(problems)
    networks = tuple(filter(None, (_network(entry, where, parser, problems) for where, entry in entries)))
    settings = RouterSettings(networks, bool(switches["snat"]), bool(switches["isolated"]))
    for key in (key for key in ROUTER_KEYS if version == 6 and getattr(settings, key)):
        problems.add(f"{label}.{key}", given[key], "that key on an IPv4 VIP: routers forward only IPv4")
    return settings


def _network(entry: object, label: str, parser: FilterParser, problems: Problems) -> StaticNetwork | None:
    if not isinstance(entry, Mapping):
        problems.add(label, entry, f"a mapping, such as {_EXAMPLE}")
        return None
    before = len(problems.messages)
    label, given = checked_entry(entry, label, KEYS, _REQUIRED, problems)
    name = read_text(f"{label}.name", given["name"], problems) if "name" in given else None
    if name and re.search(r"[\x00-\x1f]", name):
        problems.add(f"{label}.name", name, "one line without tabs, because plans and logs show the name")
    via = None
    destination, mapped = (_range(given, label, key, problems) for key in ("destination", "mapped_to"))
    if destination and mapped and mapped.prefixlen != destination.prefixlen:
        expectation = f"a /{destination.prefixlen}, because each address of {destination} gets one of its own"
        problems.add(f"{label}.mapped_to", given["mapped_to"], expectation)
    read = {key: parser.parse(given[key], f"{label}.{key}", key) for key in PEER_KEYS if key in given}
    if "via" in given:
        try:
            via = IPv4Address(str(given["via"]).strip())
        except ValueError:
            problems.add(f"{label}.via", given["via"], "the IPv4 address of a router in the VIP's subnet")
    if len(problems.messages) > before or not name or not destination:
        return None
    filters = {key: rules for key, rules in read.items() if rules is not None}
    return StaticNetwork(label, name, destination, via, mapped or destination, filters, given)


def _range(given: Mapping[str, Any], label: str, key: str, problems: Problems) -> IPv4Network | None:
    network = parse_destination(str(given[key]).strip(), f"{label}.{key}", problems) if key in given else None
    for special, what in _SPECIAL.items():
        if network and network.overlaps(special):
            problems.add(f"{label}.{key}", given[key], f"a network apart from {special}, {what}")
            break
    return network


def packed(networks: Iterable[StaticNetwork]) -> str:
    """Return the key `networks` of a subnet of the model; an empty text if there are none."""
    data = [network.as_data() for network in networks]
    return json.dumps(data, separators=(",", ":")) if data else ""


def networks_of(subnets: Iterable[ModelSubnet]) -> list[tuple[str, ModelNetwork]]:
    """Return the networks of some subnets of the model, each after the address of its VIP."""
    return [(subnet["vip"], each) for subnet in subnets for each in _unpacked(subnet["networks"])]


def all_networks(model: Model) -> list[tuple[str, ModelNetwork]]:
    """Return all networks of the model, each after the address of its VIP."""
    return networks_of(model.get("routing", {}).get("subnets", ()))


@lru_cache(maxsize=512)
def _unpacked(text: str) -> list[ModelNetwork]:
    return cast("list[ModelNetwork]", json.loads(text or "[]"))


def known_as(network: ModelNetwork) -> str:
    """Return the addresses by which the routers, and everybody outside of its POD, know a network of the model."""
    return network.get("mapped_to", network["destination"])


def mappings(model: Model, vips: Collection[str]) -> dict[str, str]:
    """Return the `mapped_to` of the networks behind the VIPs with these addresses, by their `destination`."""
    return {n["destination"]: n["mapped_to"] for vip, n in all_networks(model) if vip in vips and "mapped_to" in n}
