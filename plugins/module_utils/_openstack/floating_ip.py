# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Plan the creation, assignment and deletion of the VIPs' floating IPs."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import Any, Literal

from .._cloud.ownership import plan_removal
from .._cloud.steps import Plan, Step
from .._cloud_errors import PlanError
from .neutron import Neutron
from .ownership import CLUSTER, VIP, is_made, mark_of, marks, tag_steps, unmark_steps, value, with_marks
from .resources import FloatingIp

# Prefix of the VIP's address in the description of a floating IP that the cluster creates. It identifies the VIP even
# after the VIP was renamed and its port was deleted.
_ADDRESS = "cloudvip-address="
# Tag on a floating IP that the user brought and the cluster assigned to a port.
_ASSIGNED = "cloudvip-assigned"

State = Literal["present", "absent", "gone", "kept"]


@dataclass(frozen=True)
class FloatingIpRequest:
    """The desired state of one VIP's floating IP.

    :param port_id: the VIP's port; None if the port does not exist yet
    :param subnet_id: the VIP's subnet, if it is known
    :param state: `absent` removes only the floating IP, `gone` means that the VIP is removed too, `kept` changes
        nothing
    :param label: the name of the request in messages
    """

    name: str
    address: str | None
    port_id: str | None
    subnet_id: str | None
    state: State
    label: str

    def __str__(self) -> str:
        return f"{self.label} = {self.name!r}"


def parse(params: Iterable[Mapping[str, Any]], predict: bool) -> tuple[FloatingIpRequest, ...]:
    """Parse the module option `floating_ips`. Raises a PlanError that lists all problems.

    :param predict: whether `port_id` may be empty, as in check mode, where the port may not exist yet
    """
    requests: dict[str, FloatingIpRequest] = {}
    problems = []
    for index, param in enumerate(params):
        name = param["name"]
        port_id = param["port_id"] or None
        address = param["address"] or None
        label = param["label"] or f"floating_ips[{index}].name"
        request = FloatingIpRequest(name, address, port_id, param["subnet_id"] or None, param["state"], label)
        if name in requests:
            problems.append(f"{request}: expected once, {requests[name].label} has this name too")
        if request.state == "present" and port_id is None and not predict:
            problems.append(f"{request}: expected the ID of the VIP's port as port_id")
        requests[name] = request
    if problems:
        raise PlanError(problems)
    return tuple(requests.values())


class FloatingIps:
    """A snapshot of a cluster's floating IPs, and their planner. `unmatched` has those not yet matched to a request.

    :param network: the name or ID of the external network for new floating IPs, if the user has set one
    """

    def __init__(
        self,
        neutron: Neutron,
        cluster: str,
        requests: Sequence[FloatingIpRequest],
        project_id: str,
        network: str | None,
    ) -> None:
        self._neutron = neutron
        self._cluster = cluster
        self._requests = requests
        self._project_id = project_id
        self._network = network
        found = neutron.floating_ips(project_id=project_id)
        # Also search by port: an administrator can assign a floating IP that belongs to another project.
        if bare := {r.port_id for r in requests if r.state != "kept"} - {None, *(ip.port_id for ip in found)}:
            found += neutron.floating_ips(port_id=list(bare))
        self.own = [ip for ip in found if value(ip, CLUSTER) == cluster]
        self._by_port = {ip.port_id: ip for ip in found if ip.port_id}
        self.unmatched = [ip for ip in self.own if not any(ip.port_id == r.port_id for r in requests if r.port_id)]
        self.before: dict[str, Mapping[str, Any]] = {}

    def plan(self, spare: Collection[str] = ()) -> Plan:
        """Plan the floating IPs. The plan's result has their future state by VIP name, in the format of `result`.

        :param spare: the IDs of the cluster's ports that no VIP needs. If a VIP's address was changed, its floating IP
            is still on such a port
        """
        plan = Plan()
        # Handle `present` requests first, so that they can reuse a floating IP before another request deletes it.
        for request in sorted(self._requests, key=lambda request: request.state != "present"):
            existing = self._by_port.get(request.port_id or "")
            if request.state == "present":
                self._provide(plan, request, existing, spare)
            elif request.state == "kept":
                plan.result |= {request.name: result(existing)} if existing else {}
            else:
                self._withdraw(plan, request, existing)
        return plan

    def plan_removal(self, plan: Plan, found: FloatingIp, user: str = "", unassign: bool = False) -> None:
        """Plan to delete an unwanted floating IP, or to restore it if the user brought it.

        :param unassign: whether to unassign the user's floating IP even if the cluster did not assign it
        """
        subject = f"the floating IP {found.address}"
        apply = partial(self._neutron.assign_floating_ip, found, None)
        leaves = found.port_id and (unassign or _ASSIGNED in found.tags)
        plan_removal(
            plan,
            self._cluster,
            subject,
            mark_of(found),
            delete=[Step(subject, found.id, None, partial(self._neutron.delete_floating_ip, found))],
            restore=[Step(f"the assignment of {subject}", found.port_id, None, apply)] if leaves else [],
            used_by=user,
            unmark=unmark_steps(self._neutron, subject, found),
        )

    def _marked_for(self, request: FloatingIpRequest) -> list[FloatingIp]:
        """Return the unmatched floating IPs that are marked for the request's VIP: by address first, then by name."""
        made = [
            ip for ip in self.unmatched if not ip.port_id and request.address and value(ip, _ADDRESS) == request.address
        ]
        return [*made, *(ip for ip in self.unmatched if value(ip, VIP) == request.name and ip not in made)]

    def _provide(
        self, plan: Plan, request: FloatingIpRequest, existing: FloatingIp | None, spare: Collection[str]
    ) -> None:
        marked = [] if existing else self._marked_for(request)
        if free := [ip for ip in marked if ip.port_id is None or ip.port_id in spare]:
            existing = free[0]
            self.unmatched.remove(existing)
        if existing:
            self._keep(plan, request, existing)
        elif marked:
            used = ", ".join(f"{ip.address} is assigned to the port {ip.port_id}" for ip in marked)
            plan.problems.append(f"{request}: expected its floating IP to be free or assigned to the VIP; {used}")
        else:
            self._create(plan, request)

    def _keep(self, plan: Plan, request: FloatingIpRequest, found: FloatingIp) -> None:
        subject = f"the floating IP {found.address}"
        moves = not found.port_id or found.port_id != request.port_id
        more = [*marks(self._cluster, request.name), *([_ASSIGNED] if moves and not is_made(found) else [])]
        # Do not tag a floating IP that somebody else has assigned to the VIP.
        tags = with_marks(found, *more) if found in self.own else found.tags
        if not mark_of(found):
            plan.brought.append(subject)
        plan.references += tag_steps(self._neutron, subject, found, tags)
        if moves:
            apply = partial(self._neutron.assign_floating_ip, found, request.port_id) if request.port_id else None
            plan.references.append(Step(f"the assignment of {subject}", found.port_id, request.name, apply))
        self.before[request.name] = result(found)
        plan.result[request.name] = result(replace(found, tags=tuple(tags), port_id=request.port_id))

    def _create(self, plan: Plan, request: FloatingIpRequest) -> None:
        try:
            network_id = _external_network(self._neutron, request, self._network)
        except ValueError as error:
            plan.problems.append(f"{request}: {error}")
            return
        tags = marks(self._cluster, request.name)
        apply = None
        if request.port_id:
            description = " ".join([*tags, *([_ADDRESS + request.address] if request.address else [])])
            apply = partial(
                self._neutron.create_floating_ip, network_id, request.port_id, description, self._project_id
            )
        plan.references.append(Step(f"the floating IP of VIP {request.name}", None, network_id, apply))
        plan.result[request.name] = result(FloatingIp("", "", network_id, request.port_id, tags=tags))

    def _withdraw(self, plan: Plan, request: FloatingIpRequest, existing: FloatingIp | None) -> None:
        if existing and existing not in self.own and request.state == "absent":
            plan.problems.append(
                f"{request}: expected no floating IP that somebody else has assigned to the VIP; it has "
                f"{existing.address}. Keep the VIP until that floating IP ({existing.id}) is no longer on it"
            )
            return
        free = [ip for ip in self._marked_for(request) if ip.port_id is None and mark_of(ip)]
        self.unmatched = [ip for ip in self.unmatched if ip not in free]
        for found in [existing, *free] if existing else free:
            self.before[request.name] = result(found)
            self.plan_removal(plan, found, unassign=request.state == "absent")


def result(found: FloatingIp) -> dict[str, Any]:
    """Return a floating IP in the format of the module's result."""
    return {
        "id": found.id or None,
        "address": found.address or None,
        "port_id": found.port_id,
        "network_id": found.network_id,
        "tags": sorted(found.tags),
    }


def _external_network(neutron: Neutron, request: FloatingIpRequest, name: str | None) -> str:
    """Return the ID of the external network in which to create a floating IP.

    :param name: the network's name or ID, if the user has set one
    :raises ValueError: if no network or more than one network qualifies
    """
    known = neutron.external_networks()
    available = ", ".join(f"{label} ({key})" for key, label in known.items()) or "none"
    if name is not None:
        found = [key for key, label in known.items() if name in (key, label)]
        if len(found) != 1:
            raise ValueError(f"expected one external network {name!r} as `network`; there are {available}")
        return found[0]
    subnet_id = request.subnet_id or neutron.subnet_of(request.port_id)
    routers = neutron.gateways(subnet_id) if subnet_id else []
    found = [network_id for network_id in routers if network_id]
    if found:
        return found[0]
    if routers:
        raise ValueError(
            f"expected a router with an external gateway in the subnet {subnet_id}; it has none, so no floating IP "
            "could reach the VIP. Give the router a gateway, or do without the floating IP"
        )
    if len(known) != 1:
        raise ValueError(
            f"expected the external network in `network`, as the subnet has no visible router; there are {available}"
        )
    return next(iter(known))
