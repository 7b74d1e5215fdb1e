# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Plan changes to a port's allowed address pairs, which let the port use a VIP's address."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from ipaddress import ip_network
from typing import Any, Literal

from .._cloud.steps import Step
from .._cloud_errors import ApiError, PlanError
from .neutron import Neutron
from .port import NodePort
from .resources import NeutronPort, NeutronSubnet, Pair, canonical


@dataclass(frozen=True)
class AddressPairRequest:
    """An address that the nodes' ports should, or should not, have as an allowed address pair.

    :param label: the name of the request in messages
    """

    address: str
    state: Literal["present", "absent"]
    nodes: tuple[NodePort, ...]
    label: str


@dataclass(frozen=True)
class PairChange:
    """A planned change to a port's allowed address pairs.

    :param pairs: the port's complete list of pairs after the change
    :param added: the addresses that get a pair
    :param removed: the addresses that lose their pair
    """

    port: NeutronPort
    pairs: tuple[Pair, ...]
    added: tuple[str, ...]
    removed: tuple[str, ...]

    @property
    def after(self) -> NeutronPort:
        """The port as it will be after the change."""
        return replace(self.port, pairs=self.pairs)

    def steps(self, neutron: Neutron) -> list[Step]:
        """Return a list with the step that applies the change; empty if nothing is added or removed."""

        def apply() -> None:
            now = merge(neutron.reread(self.port), self.added, self.removed)
            neutron.set_pairs(now.port, now.pairs)

        addresses = ", ".join((*self.added, *self.removed))
        subject = f"the address pairs of the port {self.port.id} for {addresses}"
        return [Step(subject, self.removed or None, self.added or None, apply)] if addresses else []

    def obstacles(self, neutron: Neutron) -> list[str]:
        """Dry-run the change, and return why Neutron would refuse it, with advice for the cloud operator."""
        try:
            if self.added or self.removed:
                neutron.check_pairs(self.port, self.pairs)
        except ApiError as error:
            if error.status == 403:
                return [
                    f"{self.port}: expected permission to change its allowed address pairs: {error.message}. On a "
                    f"network of another project, its operator can do it: `{self._commands()}`"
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


def parse(params: Iterable[Mapping[str, Any]]) -> tuple[AddressPairRequest, ...]:
    """Parse the module option `pairs`. Raises a PlanError that lists all problems."""
    requests: dict[str, AddressPairRequest] = {}
    problems = []
    for index, param in enumerate(params):
        label = param["label"] or f"pairs[{index}].address"
        given = param["address"]
        try:
            address = canonical(given)
            nodes = tuple(NodePort.from_param(port) for port in param["ports"])
        except ValueError as error:
            problems.append(f"{label} = {given!r}: {error}")
            continue
        if address in requests:
            problems.append(f"{label} = {given!r}: expected once, {requests[address].label} has this address too")
        requests[address] = AddressPairRequest(address, param["state"], nodes, label)
    if problems:
        raise PlanError(problems)
    return tuple(requests.values())


def merge(port: NeutronPort, present: Iterable[str], absent: Iterable[str]) -> PairChange:
    """Return the change that adds pairs for `present` and removes those for `absent`. Other pairs stay unchanged."""
    if not port.port_security:
        return PairChange(port, port.pairs, (), ())
    own = {pair: _single(port, pair) for pair in port.pairs}
    existing = allowed(port)
    added = tuple(address for address in present if address not in existing)
    removed = tuple(address for address in absent if address in existing)
    kept = [pair for pair, address in own.items() if address not in removed]
    return PairChange(port, (*kept, *(Pair(address, port.mac_address) for address in added)), added, removed)


def allowed(port: NeutronPort) -> set[str]:
    """Return the addresses for which a port has a single-address pair with the port's own MAC address."""
    return {address for pair in port.pairs if (address := _single(port, pair))}


def notices(present: Sequence[str], routers: Mapping[NeutronSubnet, str]) -> list[str]:
    """Return a warning for each subnet whose distributed router (DVR) would not follow a failover of its VIPs.

    A distributed router gets a permanent neighbour entry for each pair (Neutron bug 1774459). This is only a warning,
    because clients in the same subnet do not use the router.

    :param routers: the IDs of the distributed routers, by subnet
    """
    return [
        f"The subnet of {', '.join(addresses)} has the distributed router {router} (DVR). With ML2/OVS, such a router "
        "ignores the announcement of a new holder: after a failover, clients in other subnets, and probably floating "
        f"IPs, may not reach a VIP. Clients in {subnet.cidr} are not affected. If there are others, have the operator "
        "give the subnet a router that is not distributed. See docs/assumptions.md#openstack"
        for subnet, router in routers.items()
        if (addresses := [address for address in present if address in subnet])
    ]


def result(port: NeutronPort) -> dict[str, Any]:
    """Return a port in the format of the modules' results."""
    return {
        "instance_id": port.device_id,
        "addresses": list(port.addresses),
        "network_id": port.network_id,
        "port_security": port.port_security,
        "pairs": shown(port),
    }


def shown(port: NeutronPort) -> list[str]:
    """Return a port's allowed address pairs as sorted, normalised strings. A MAC address is shown if not the port's."""
    texts = []
    for pair in port.pairs:
        network = ip_network(pair.ip_address, strict=False)
        address = str(network.network_address if network.prefixlen == network.max_prefixlen else network)
        texts.append(address if pair.mac_address.lower() == port.mac_address else f"{address} {pair.mac_address}")
    return sorted(set(texts))


def _single(port: NeutronPort, pair: Pair) -> str | None:
    """Return a pair's address if the pair covers a single address with the port's own MAC address; otherwise None."""
    network = ip_network(pair.ip_address, strict=False)
    single = network.prefixlen == network.max_prefixlen and pair.mac_address.lower() == port.mac_address
    return str(network.network_address) if single else None
