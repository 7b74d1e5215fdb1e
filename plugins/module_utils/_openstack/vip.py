# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Plan the unattached Neutron ports that reserve the VIPs' addresses."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial
from ipaddress import ip_address, ip_network
from typing import Any, Literal

from .._cloud.ownership import plan_removal
from .._cloud.steps import Plan, Step
from .._cloud_errors import ApiError, PlanError
from .neutron import Neutron
from .ownership import CLUSTER, VIP, is_made, mark_of, marks, tag_steps, unmark_steps, value, values, with_marks
from .port import NodePort, NodePorts
from .resources import NeutronPort, NeutronSubnet, canonical

# Tag prefix on a port that the user brought, followed by the port's name before the inventory renamed it.
_NAME = "cloudvip-name="


@dataclass(frozen=True)
class VipPortRequest:
    """The desired state of the port that reserves one VIP's address.

    :param display_name: the port's name; None keeps the current name
    :param tags: tags to set in addition to the ownership tags; other tags are kept
    :param nodes: the nodes' ports that can carry the address
    :param label: the name of the request in messages
    """

    address: str
    name: str
    state: Literal["present", "absent"]
    display_name: str | None
    tags: tuple[str, ...]
    nodes: tuple[NodePort, ...]
    label: str

    def __str__(self) -> str:
        return f"{self.label} = {self.address!r}"


@dataclass(frozen=True)
class VipLocation:
    """The subnet that contains a VIP's address, and the project of the nodes' ports in that network."""

    subnet: NeutronSubnet
    project_id: str


def parse(params: Iterable[Mapping[str, Any]]) -> tuple[VipPortRequest, ...]:
    """Parse the module option `vips`. Raises a PlanError that lists all problems."""
    requests: list[VipPortRequest] = []
    problems: list[str] = []
    for index, param in enumerate(params):
        label = param["label"] or f"vips[{index}].address"
        given = param["address"]
        try:
            address = canonical(given)
            nodes = tuple(NodePort.from_param(port) for port in param["ports"])
        except ValueError as error:
            problems.append(f"{label} = {given!r}: {error}")
            continue
        tags = tuple(param["tags"])
        request = VipPortRequest(address, param["name"], param["state"], param["display_name"], tags, nodes, label)
        problems += [
            f"{request}: expected once, {duplicate.label} has this address too"
            for duplicate in requests
            if duplicate.address == address
        ]
        if not nodes and request.state == "present":
            problems.append(f"{request}: expected the ports of the nodes in `ports`")
        requests.append(request)
    if problems:
        raise PlanError(problems)
    return tuple(requests)


def locate(request: VipPortRequest, ports: Sequence[NeutronPort], subnets: Iterable[NeutronSubnet]) -> VipLocation:
    """Return the subnet and the project in which to reserve the requested address.

    :param ports: the nodes' ports
    :param subnets: at least the subnets of the ports' networks
    :raises ValueError: if the nodes' ports cannot use the address
    """
    networks = sorted({port.network_id for port in ports})
    if len(networks) > 1:
        raise ValueError(f"expected ports in one network; there are {'; '.join(map(str, ports))}")
    candidates = [subnet for subnet in subnets if subnet.network_id in networks]
    subnet = next((subnet for subnet in candidates if request.address in subnet), None)
    if subnet is None:
        ranges = ", ".join(subnet.cidr for subnet in candidates) or "no subnet"
        raise ValueError(f"expected an address in the network of the nodes, {networks[0]}, which has {ranges}")
    if request.address == subnet.gateway:
        raise ValueError(f"expected an unused address; it is the gateway of the subnet {subnet.cidr}")
    network = ip_network(subnet.cidr)
    edges = {network.network_address: "network", network.broadcast_address: "broadcast"}
    if network.version == 4 and network.prefixlen < 31 and (edge := edges.get(ip_address(request.address))):
        raise ValueError(f"expected an unused address; it is the {edge} address of the subnet {subnet.cidr}")
    return VipLocation(subnet, ports[0].project_id)


class Reservations:
    """A snapshot of the ports that reserve a cluster's VIP addresses, and their planner.

    :param visible: must include all ports with the cluster's tag, and no ports of unrelated projects
    """

    def __init__(
        self,
        neutron: Neutron,
        cluster: str,
        requests: Sequence[VipPortRequest],
        nodes: NodePorts,
        visible: Iterable[NeutronPort],
    ) -> None:
        self._neutron = neutron
        self._cluster = cluster
        self._requests = requests
        self.own = [port for port in visible if value(port, CLUSTER) == cluster]
        self.carriers = {r.address: nodes.find(r.nodes, missing_ok=r.state == "absent") for r in requests}
        networks = (port.network_id for ports in (*self.carriers.values(), self.own) for port in ports)
        self.subnets = {subnet.id: subnet for subnet in neutron.subnets(networks)}
        self._problems = list(nodes.problems)
        self._locations: dict[str, VipLocation] = {}
        for request in (request for request in requests if self.carriers[request.address]):
            try:
                self._locations[request.address] = locate(
                    request, self.carriers[request.address], self.subnets.values()
                )
            except ValueError as error:
                self._problems += [f"{request}: {error}"] if request.state == "present" else []
        # Look among the cluster's own ports first. Any other address may be in use by somebody else's port.
        self.found = {r.address: port for r in requests if (port := self._at(r.address, self.own))}
        missing = [r.address for r in requests if r.state == "present" and r.address not in self.found]
        others = neutron.ports_at({location.subnet.network_id for location in self._locations.values()}, missing)
        self.found |= {a: port for a in missing if a in self._locations and (port := self._at(a, others))}

    def _at(self, address: str, ports: Iterable[NeutronPort]) -> NeutronPort | None:
        location = self._locations.get(address)
        here = (port for port in ports if location is None or location.subnet.network_id == port.network_id)
        return next((port for port in here if address in port.addresses), None)

    @property
    def unlisted(self) -> list[NeutronPort]:
        """The ports with the cluster's tag that match no request."""
        return [port for port in self.own if port not in self.found.values()]

    def plan(self) -> Plan:
        """Plan the ports of the wanted VIPs.

        The plan's result has their future state by address, as `result` formats it.
        """
        plan = Plan(problems=list(self._problems))
        new = []
        for request in (r for r in self._requests if r.state == "present" and r.address in self._locations):
            location = self._locations[request.address]
            port = self.found.get(request.address)
            if port is None:
                port = self._new(request, location)
                plan.result[request.address] = result(port, request.address, self.subnets)
                new += [] if location.subnet.automatic else [(request, location.subnet, port)]
            elif problem := _problem(port, location, self._cluster):
                plan.problems.append(f"{request}: {problem}")
            else:
                plan.result[request.address] = result(self._keep(plan, request, port), request.address, self.subnets)
        refusals = {subnet: self._refusal(subnet) for subnet in {subnet for _request, subnet, _port in new}}
        for request, subnet, port in new:
            create = partial(self._create, request, subnet, port)
            plan.steps.append(Step(f"the port of {request.address}", None, port.name, create))
            if refusals[subnet]:
                plan.problems.append(
                    f"{request}: expected permission to choose an address in the network {subnet.network_id}: "
                    f"{refusals[subnet]}. On a network of another project, its operator can reserve the address: "
                    f"openstack port create --project {port.project_id} --network {subnet.network_id} --fixed-ip "
                    f"subnet={subnet.id},ip-address={request.address} --disable --no-security-group {port.name}"
                )
        return plan

    def plan_removal(self, plan: Plan, port: NeutronPort, user: str = "") -> bool:
        """Plan to delete an unwanted port, or to restore it if the user brought it. Return whether it is deleted.

        :param user: who else uses the address, other than a device on the port. The port then keeps its ownership tags
        """
        subject = f"the port of {main_address(port, self.subnets) or port.id}"
        return plan_removal(
            plan,
            self._cluster,
            f"{subject} ({port.id})",
            mark_of(port),
            delete=[Step(subject, port.id, None, partial(self._neutron.delete_port, port))],
            restore=[step for name in values(port.tags, _NAME) for step in self._naming(subject, port, name)],
            used_by=device(port) or user,
            unmark=[] if user and not device(port) else unmark_steps(self._neutron, subject, port),
        )

    def _new(self, request: VipPortRequest, location: VipLocation) -> NeutronPort:
        """Return the record of the port to create. Its description holds the ownership marks until it is tagged."""
        own = marks(self._cluster, request.name)
        subnet = location.subnet
        name = request.display_name or f"{self._cluster}-{request.name}"
        addresses = {request.address: subnet.id}
        port = NeutronPort("", name, subnet.network_id, location.project_id, "", addresses, description=" ".join(own))
        return replace(port, tags=tuple({*own, *request.tags}))

    def _refusal(self, subnet: NeutronSubnet) -> str:
        """Return Neutron's error message if its policy forbids creating a port with a fixed IP; otherwise ""."""
        try:
            self._neutron.check_creation(subnet)
        except ApiError as error:
            if error.status != 403:
                raise
            return error.message
        return ""

    def _create(self, request: VipPortRequest, subnet: NeutronSubnet, port: NeutronPort) -> None:
        """Create a port. The next plan tags it, or tags the port that a concurrent request has created instead."""
        owner = self._neutron.owner_attributes(port.project_id)
        try:
            self._neutron.create_port(subnet, request.address, name=port.name, description=port.description, **owner)
        except ApiError as error:
            error.subject = str(request)
            if error.kind == "changed" and not self._neutron.ports_at([subnet.network_id], [request.address]):
                error.kind = "refused"
                error.remedy = "Another project's port, which is not visible here, has the address."
            raise

    def _keep(self, plan: Plan, request: VipPortRequest, port: NeutronPort) -> NeutronPort:
        """Plan to update an existing port's name and tags, and return the port's future state."""
        # If the port still has its default name CLUSTER-VIP, rename it when the VIP is renamed.
        follows = is_made(port) and port.name == f"{self._cluster}-{value(port, VIP)}"
        name = request.display_name or (f"{self._cluster}-{request.name}" if follows else port.name)
        is_recorded = name == port.name or is_made(port) or values(port.tags, _NAME)
        old_name = [] if is_recorded else [_NAME + port.name]
        tags = with_marks(port, *marks(self._cluster, request.name), *request.tags, *old_name)
        subject = f"the port of {request.address}"
        if not mark_of(port):
            plan.brought.append(f"{subject} ({port.id})")
        plan.steps += [*tag_steps(self._neutron, subject, port, tags), *self._naming(subject, port, name)]
        return replace(port, name=name, tags=tuple(tags))

    def _naming(self, subject: str, port: NeutronPort, name: str) -> list[Step]:
        def apply() -> None:
            self._neutron.update_port(self._neutron.reread(port), name=name)

        return (
            [] if name == port.name else [Step(f"the name of {subject}", port.name, name, apply, affects_service=False)]
        )


def main_address(port: NeutronPort, subnets: Mapping[str, NeutronSubnet]) -> str:
    """Return a port's explicitly chosen address, as opposed to any that Neutron adds for SLAAC subnets."""
    chosen = [a for a, subnet_id in port.addresses.items() if subnet_id in subnets and not subnets[subnet_id].automatic]
    return next(iter([*chosen, *port.addresses]), "")


def result(port: NeutronPort, address: str, subnets: Mapping[str, NeutronSubnet]) -> dict[str, Any]:
    """Return a VIP's port in the format of the modules' results."""
    subnet = subnets.get(port.addresses.get(address, ""))
    return {
        "id": port.id or None,
        "name": value(port, VIP),
        "display_name": port.name,
        "network_id": port.network_id,
        "subnet_id": subnet and subnet.id,
        "cidr": subnet and subnet.cidr,
        "project_id": port.project_id,
        "tags": sorted(port.tags),
    }


def device(port: NeutronPort) -> str:
    """Return the owner and ID of the device that a port is attached to, or "" if the port is unattached."""
    return " ".join(filter(None, (port.device_owner, port.device_id)))


def _problem(port: NeutronPort, location: VipLocation, cluster: str) -> str | None:
    if device(port):
        return f"expected an address that nothing uses; {device(port)} has it on {port}"
    owner = value(port, CLUSTER)
    if owner not in (None, cluster):
        return (
            f"expected an address of the cluster {cluster!r}; it belongs to the cluster {owner!r}, by the tags of "
            f"{port}. If you have only renamed the inventory's group, keep the cluster's name: write "
            f"cloudvip_cluster: {owner} into the group_vars of the new group. Otherwise choose another address, or "
            "let the other cluster give it up with `state: absent`"
        )
    if port.project_id != location.project_id:
        return f"expected an address that nothing uses; the project {port.project_id} has reserved it with {port}"
    return None
