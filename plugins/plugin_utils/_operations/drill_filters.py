# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Find out whether the routers' mappings and filters would stop a drill's own traffic."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from ipaddress import ip_address

from ...module_utils._security_rules import parse_ports
from .._model.filters import NetworkRule
from .._model.networks import StaticNetwork


def problems(networks: Sequence[StaticNetwork], flows: Sequence[str], server: str, port: int) -> Iterator[str]:
    """Yield a refusal for each flow that no prober could measure.

    :param server: the flow that also gets TCP connections to `port`; empty if there is none
    """
    for flow in flows:
        for network in (each for each in networks if ip_address(flow) in each.known_as and "inbound" in each.filters):
            rules = network.filters["inbound"]
            missing = [] if any(rule.protocol == "icmp" for rule in rules) else ["{protocol: icmp}"]
            missing += [f"{{port: {port}}}"] if flow == server and not any(_has(rule, port) for rule in rules) else []
            if missing:
                yield (
                    f"drill_flows = {flow!r}: expected an address that the drill may reach, but `inbound` of "
                    f"{network.name} would stop it. Choose another, or add {' and '.join(missing)}, with the prober's "
                    "address in `from`, and run vips.yml"
                )


def hint(networks: Sequence[StaticNetwork], flows: Sequence[str]) -> str:
    """Return what else may keep the pings from being answered. Nobody knows the address that they come from."""
    addresses = [ip_address(flow) for flow in flows]
    found = []
    for network in networks:
        if any(each in network.known_as for each in addresses):
            peers = [rule.peer for rule in network.filters.get("inbound", ()) if rule.protocol == "icmp"]
            if peers and all(peers):
                found.append(f"`inbound` of {network.name} admits pings only from {', '.join(map(str, peers))}.")
        elif network.is_mapped and any(each in network.destination for each in addresses):
            found.append(f"{network.name} is reached at {network.known_as}, not at {network.destination}.")
    if flows and any("outbound" in network.filters for network in networks):
        found.append("A prober in a network with `outbound` needs {protocol: icmp} there.")
    return " ".join(found[-3:])


def _has(rule: NetworkRule, port: int) -> bool:
    span = parse_ports(rule.ports)
    return bool(rule.protocol == "tcp" and span and span[0] <= port <= span[1])
