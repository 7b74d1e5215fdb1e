# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Read a VIP's key ``ports``: the TCP and UDP ports that are open to its clients."""

from __future__ import annotations

from collections.abc import Mapping

from ...module_utils._peers import ALL_TRAFFIC, PCS
from ...module_utils._security_rules import parse_ports, port_range
from .._base.problems import Problems, checked_entry, length_problems, read_choice, read_entries
from .._base.types import ModelPort
from .._base.values import parse_collection
from .routes import parse_network

KEYS = ("port", "protocol", "from")
_PROTOCOLS = ("tcp", "udp")
_EVERYONE = {4: "0.0.0.0/0", 6: "::/0"}
PORT = "a port from 1 to 65535, or a range such as 8000-8010"


def parse_open_ports(value: object, label: str, version: int, problems: Problems) -> tuple[ModelPort, ...]:
    """Return one item for each port range and source. Invalid entries are reported and left out.

    :param version: the IP version of the VIP
    """
    expectation = f"a list of ports, such as [{_example(version)}]"
    found = [
        (port["protocol"], port["ports"], port["source"])
        for where, entry in read_entries(label, value, KEYS, expectation, problems)
        for port in _entry(entry, where, version, problems)
    ]
    for message in length_problems(label, len(found)):
        problems.add_message(f"{message}, where each network in `from` counts as one")
    return tuple(ModelPort(protocol=each[0], ports=each[1], source=each[2]) for each in dict.fromkeys(found))


def _example(version: int) -> str:
    return f"{{port: 443, from: '{_EVERYONE[version]}'}}"


def _entry(entry: object, label: str, version: int, problems: Problems) -> list[ModelPort]:
    if not isinstance(entry, Mapping):
        problems.add(label, entry, f"a mapping, such as {_example(version)}")
        return []
    before = len(problems.messages)
    required = {"port": PORT, "from": f"the clients' networks, or '{_EVERYONE[version]}' for everyone"}
    label, given = checked_entry(entry, label, KEYS, required, problems)
    protocol = read_choice(f"{label}.protocol", given.get("protocol", "tcp"), _PROTOCOLS, problems) or ""
    ports = _ports(given["port"], f"{label}.port", protocol, problems) if "port" in given else ""
    sources = parse_collection(given.get("from", []))
    if "from" in given and sources == []:
        problems.add(f"{label}.from", sources, required["from"])
    networks = [
        parse_network(source, f"{label}.from", version, problems)
        for source in (sources if isinstance(sources, list) else [sources])
    ]
    if len(problems.messages) > before:
        return []
    return [ModelPort(protocol=protocol, ports=ports, source=str(network)) for network in networks]


def read_port_range(value: object, variable: str, problems: Problems) -> str:
    """Return a port or a range in its normal form. If it is invalid, add a problem and return an empty string."""
    # A range that was copied from a page may have blanks and an en dash.
    ports = parse_ports("".join(str(value).split()).replace("\N{EN DASH}", "-"))
    if ports is None:
        problems.add(variable, value, PORT + ("; write one entry for each" if isinstance(value, list) else ""))
    return port_range(ports) or ""


def _ports(value: object, variable: str, protocol: str, problems: Problems) -> str:
    """Return a port or a range in its normal form. Refuse one that includes a port of the cluster itself."""
    if not (ports := parse_ports(read_port_range(value, variable, problems))):
        return ""
    for traffic in (each for each in (*ALL_TRAFFIC, PCS) if each.protocol == protocol):
        own = parse_ports(traffic.ports or "")
        if own and own[0] <= ports[1] and ports[0] <= own[1]:
            reason = f"which only the nodes may use, for {traffic.description}"
            problems.add(variable, value, f"ports apart from {protocol.upper()} {traffic.ports}, {reason}")
    return port_range(ports) or ""
