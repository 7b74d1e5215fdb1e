# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Read the keys ``inbound`` and ``outbound`` of a network: the connections that may be opened to it and by it."""

from __future__ import annotations

from collections.abc import Mapping
from typing import NamedTuple

from .._base.problems import Problems, checked_entry, length_problems, read_choice, read_entries
from .._base.types import ModelFilterRule
from .._base.values import one_of, parse_collection
from .open_ports import PORT, read_port_range
from .routes import parse_network

# Each filter, with the key that names the other end of a connection.
PEER_KEYS = {"inbound": "from", "outbound": "to"}
KEYS = ("port", "protocol", *PEER_KEYS.values())
ALL = "all"
EVERYONE = "0.0.0.0/0"
_EXPECTED = f"a list of connections, such as [{{port: 443}}]; [] for none, or {ALL}"
_PROTOCOLS = ("tcp", "udp", "icmp")


class NetworkRule(NamedTuple):
    """Connections that a filter lets pass.

    :param ports: a port or a range; empty for ICMP
    :param peer: the network of the other end; None if the inventory names none
    """

    protocol: str
    ports: str
    peer: str | None

    def as_data(self) -> ModelFilterRule:
        """Return the rule as the model and the nodes have it."""
        return {"protocol": self.protocol, "ports": self.ports, "peer": self.peer or EVERYONE}


class FilterParser:
    """Parses filters. Of thousands of customers most have the same, which is parsed, and refused, only once."""

    def __init__(self, problems: Problems) -> None:
        self._problems = problems
        self._parsed: dict[tuple[str, str], tuple[NetworkRule, ...] | None] = {}

    def parse(self, value: object, label: str, key: str) -> tuple[NetworkRule, ...] | None:
        """Return one rule for each port range and peer, or None if all pass. `key` is one of `PEER_KEYS`."""
        if (text := (key, repr(value))) not in self._parsed:
            self._parsed[text] = _filter(value, label, key, self._problems)
        return self._parsed[text]


def _filter(value: object, label: str, key: str, problems: Problems) -> tuple[NetworkRule, ...] | None:
    if one_of(value, [ALL]):
        return None
    # Before ansible-core 2.19, a template turns null into an empty string.
    if value == "":
        problems.add(label, value, _EXPECTED)
    entries = read_entries(label, value, KEYS, _EXPECTED, problems)
    found = [rule for where, entry in entries for rule in _entry(entry, where, PEER_KEYS[key], problems)]
    for message in length_problems(label, len(found)):
        problems.add_message(f"{message}, where each network in `{PEER_KEYS[key]}` counts as one")
    return tuple(dict.fromkeys(found))


def _entry(entry: object, label: str, end: str, problems: Problems) -> list[NetworkRule]:
    if not isinstance(entry, Mapping):
        problems.add(label, entry, f"a mapping, such as {{port: 443, {end}: 192.0.2.0/24}} or {{protocol: icmp}}")
        return []
    is_icmp = one_of(entry.get("protocol"), ["icmp"])
    keys, required = (("protocol", end), {}) if is_icmp else (("port", "protocol", end), {"port": PORT})
    label, given = checked_entry(entry, label, keys, required, problems)
    protocol = read_choice(f"{label}.protocol", given.get("protocol", "tcp"), _PROTOCOLS, problems) or ""
    ports = read_port_range(given["port"], f"{label}.port", problems) if "port" in given else ""
    if end not in entry:
        return [NetworkRule(protocol, ports, None)]
    peers = parse_collection(given.get(end) or [])
    if not entry[end] or (end in given and not peers):
        problems.add_message(f"{label}.{end} is empty: expected networks, or '{EVERYONE}' for everyone")
    networks = (
        parse_network(each, f"{label}.{end}", 4, problems) for each in (peers if isinstance(peers, list) else [peers])
    )
    return [NetworkRule(protocol, ports, str(network)) for network in networks]
