# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""Allowed address pairs: merge the wanted addresses into what a port has, and plan the change."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from ipaddress import ip_network
from typing import Any, Literal

from .._cloud.steps import Step
from .._cloud_errors import CloudError, PlanError
from .neutron import Neutron
from .port import NodePort
from .resources import Pair, Port, Subnet, canonical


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

    @property
    def after(self) -> Port:
        """The port as it will be."""
        return replace(self.port, pairs=self.pairs)

    def steps(self, neutron: Neutron) -> list[Step]:
        """Return the step that makes the change, if it is one."""

        def take() -> None:
            now = merge(neutron.fresh(self.port), self.added, self.removed)
            neutron.set_pairs(now.port, now.pairs)

        addresses = ", ".join((*self.added, *self.removed))
        subject = f"the address pairs of the port {self.port.id} for {addresses}"
        return [Step(subject, self.removed or None, self.added or None, take)] if addresses else []

    def obstacles(self, neutron: Neutron) -> list[str]:
        """Say why Neutron would refuse the change, with the commands for an operator."""
        try:
            if self.added or self.removed:
                neutron.check_pairs(self.port, self.pairs)
        except CloudError as error:
            if error.status == 403:
                return [
                    f"{self.port}: expected permission to change its allowed address pairs: {error.message}. On a "
                    f"network of another project, its operator can do it: {self._commands()}"
                ]
            if error.code == "AllowedAddressPairExhausted":
                return [
                    f"{self.port}: expected room for {', '.join(self.added)} among its allowed address pairs: "
                    f"{error.message} It has {len(self.port.pairs)}: {', '.join(shown(self.port))}. Remove those that "
                    "nobody needs, or have the operator raise max_allowed_address_pair in neutron.conf"
                ]
            error.subject = str(self.port)
            raise
        return []

    def _commands(self) -> str:
        options = {
            "set": [f"ip-address={address}" for address in self.added],
            "unset": [
                f"ip-address={ip},mac-address={mac}" for ip, mac in self.port.pairs if (ip, mac) not in self.pairs
            ],
        }
        return "; ".join(
            f"openstack port {verb} --allowed-address {' --allowed-address '.join(pairs)} {self.port.id}"
            for verb, pairs in options.items()
            if pairs
        )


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


def merge(port: Port, present: Iterable[str], absent: Iterable[str]) -> Change:
    """Add single addresses to a port's pairs and remove others. All other pairs stay as they are written."""
    if not port.port_security:
        return Change(port, port.pairs, (), ())
    own = {pair: _single(port, pair) for pair in port.pairs}
    there = allowed(port)
    added = tuple(address for address in present if address not in there)
    removed = tuple(address for address in absent if address in there)
    kept = [pair for pair, address in own.items() if address not in removed]
    return Change(port, (*kept, *(Pair(address, port.mac_address) for address in added)), added, removed)


def allowed(port: Port) -> set[str]:
    """Return the addresses for which a port has a pair of their own."""
    return {address for pair in port.pairs if (address := _single(port, pair))}


def notices(present: Sequence[str], routers: Mapping[Subnet, str]) -> list[str]:
    """Say which addresses only fail over within their subnet.

    A distributed router gets a permanent neighbour entry for each pair (Neutron's bug 1774459). That is no reason to
    refuse, because clients in the subnet do not use the router.

    :param routers: the IDs of distributed routers, by their subnets
    """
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
