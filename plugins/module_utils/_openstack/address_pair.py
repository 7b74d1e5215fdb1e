# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""Allowed address pairs: merge the wanted addresses into what a port has, and plan the change; pure functions."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from ipaddress import ip_network
from typing import Any, Literal

from .._cloud_errors import PlanError
from .port import NodePort, Pair, Port, Subnet, canonical


@dataclass(frozen=True)
class Request:
    """An address that the ports of nodes may use, or may not.

    :param label: the name of the request in messages
    """

    address: str
    state: Literal["present", "absent"]
    nodes: tuple[NodePort, ...]
    label: str


@dataclass(frozen=True)
class Change:
    """The change of a port's pairs.

    :param pairs: all pairs that it will have
    :param added: the addresses that it may use from now on
    :param removed: the addresses that it may not use any more
    """

    port: Port
    pairs: tuple[Pair, ...]
    added: tuple[str, ...]
    removed: tuple[str, ...]


@dataclass(frozen=True)
class Plan:
    """The plan. The mappings are by the ID of the port.

    :param before: the pairs of the ports before the change
    :param after: the same after the change
    :param results: the ports with their pairs after the change, as `result` shows them
    """

    actions: tuple[Change, ...]
    before: Mapping[str, Sequence[str]]
    after: Mapping[str, Sequence[str]]
    results: Mapping[str, Mapping[str, Any]]


def parse(params: Iterable[Mapping[str, Any]]) -> tuple[Request, ...]:
    """Read the module's option `pairs`. Raises PlanError with all problems."""
    requests: dict[str, Request] = {}
    problems = []
    for index, param in enumerate(params):
        label, given = param["label"] or f"pairs[{index}].address", param["address"]
        try:
            address = canonical(given)
            nodes = tuple(NodePort.from_param(port) for port in param["ports"])
        except ValueError as error:
            problems.append(f"{label} = {given!r}: {error}")
            continue
        if address in requests:
            problems.append(f"{label} = {given!r}: expected once, {requests[address].label} has this address too")
        requests[address] = Request(address, param["state"], nodes, label)
    if problems:
        raise PlanError(problems)
    return tuple(requests.values())


def plan(requests: Iterable[Request], ports: Mapping[str, Iterable[Port]]) -> Plan:
    """Merge the wanted addresses into the pairs of the ports.

    :param ports: the ports of each request, by its address
    """
    wanted: dict[str, dict[str, list[str]]] = {}
    found: dict[str, Port] = {}
    for request in requests:
        for port in ports[request.address]:
            found[port.id] = port
            wanted.setdefault(port.id, {"present": [], "absent": []})[request.state].append(request.address)
    changes = {key: merge(port, wanted[key]["present"], wanted[key]["absent"]) for key, port in found.items()}
    then = {key: replace(port, pairs=changes[key].pairs) for key, port in found.items()}
    return Plan(
        actions=tuple(change for change in changes.values() if change.added or change.removed),
        before={key: shown(port) for key, port in found.items()},
        after={key: shown(port) for key, port in then.items()},
        results={
            key: {**result(port), "added": list(changes[key].added), "removed": list(changes[key].removed)}
            for key, port in then.items()
        },
    )


def merge(port: Port, present: Iterable[str], absent: Iterable[str]) -> Change:
    """Add single addresses to a port's pairs and remove others. All other pairs stay as they are written."""
    if not port.port_security:
        return Change(port, port.pairs, (), ())
    own = {pair: _single(port, pair) for pair in port.pairs}
    there = {address for address in own.values() if address}
    added = tuple(address for address in present if address not in there)
    removed = tuple(address for address in absent if address in there)
    kept = [pair for pair, address in own.items() if address not in removed]
    return Change(port, (*kept, *(Pair(address, port.mac_address) for address in added)), added, removed)


def notices(requests: Iterable[Request], routers: Mapping[Subnet, str]) -> list[str]:
    """Say which addresses only fail over within their subnet.

    A distributed router gets a permanent neighbour entry for each pair (Neutron's bug 1774459). That is no reason to
    refuse, because clients in the subnet do not use the router.

    :param routers: the IDs of distributed routers, by their subnets
    """
    present = [request.address for request in requests if request.state == "present"]
    return [
        f"The subnet of {', '.join(addresses)} has the distributed router {router} (DVR). With ML2/OVS, such a router "
        "ignores the announcement of a new holder: after a failover, clients in other subnets, and probably floating "
        f"IPs, may not reach a VIP. Clients in {subnet.cidr} are not affected. If there are others, have the operator "
        "give the subnet a router that is not distributed. See docs/assumptions.md#openstack"
        for subnet, router in routers.items()
        if (addresses := [address for address in present if address in subnet])
    ]


def result(port: Port) -> dict[str, Any]:
    """Return a port in the form in which the modules do."""
    return {
        "instance_id": port.device_id,
        "addresses": list(port.addresses),
        "network_id": port.network_id,
        "port_security": port.port_security,
        "pairs": shown(port),
    }


def shown(port: Port) -> list[str]:
    """Return the pairs of a port as text, each address in one spelling."""
    texts = []
    for pair in port.pairs:
        network = ip_network(pair.ip_address, strict=False)
        address = str(network.network_address if network.prefixlen == network.max_prefixlen else network)
        texts.append(address if pair.mac_address.lower() == port.mac_address else f"{address} {pair.mac_address}")
    return sorted(set(texts))


def _single(port: Port, pair: Pair) -> str | None:
    """Return the address if the pair permits only that one, with the port's own MAC address."""
    network = ip_network(pair.ip_address, strict=False)
    single = network.prefixlen == network.max_prefixlen and pair.mac_address.lower() == port.mac_address
    return str(network.network_address) if single else None
