# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""Floating IPs of VIPs: compare the wanted ones with the existing ones, and plan the change."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import Any, Literal

from .._cloud.ownership import let_go
from .._cloud.steps import Plan, Step
from .._cloud_errors import PlanError
from .neutron import Neutron
from .ownership import CLUSTER, VIP, forgetting, is_made, mark_of, marks, tagging, value, with_marks
from .resources import FloatingIp

# In the description of a new one. It tells whose it is when the VIP has lost both its name and its port.
_ADDRESS = "cloudvip-address="
# On a brought one that the cluster has assigned.
_ASSIGNED = "cloudvip-assigned"

State = Literal["present", "absent", "gone", "kept"]


@dataclass(frozen=True)
class Request:
    """A VIP that must have a floating IP, or must not.

    :param port_id: the VIP's port; None if that is yet to be created
    :param subnet_id: the VIP's subnet, if it is known
    :param state: `gone` if the VIP goes too; `kept` leaves all as it is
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


def parse(params: Iterable[Mapping[str, Any]], predict: bool) -> tuple[Request, ...]:
    """Read the module's option `floating_ips`. Raises PlanError with all problems.

    :param predict: whether a port may be missing, as in check mode
    """
    requests: dict[str, Request] = {}
    problems = []
    for index, param in enumerate(params):
        name, port_id, address = param["name"], param["port_id"] or None, param["address"] or None
        label = param["label"] or f"floating_ips[{index}].name"
        request = Request(name, address, port_id, param["subnet_id"] or None, param["state"], label)
        if name in requests:
            problems.append(f"{request}: expected once, {requests[name].label} has this name too")
        if request.state == "present" and port_id is None and not predict:
            problems.append(f"{request}: expected the ID of the VIP's port as port_id")
        requests[name] = request
    if problems:
        raise PlanError(problems)
    return tuple(requests.values())


class FloatingIps:
    """The floating IPs that concern a cluster, as they are now. `rest` has those that no plan has given to a request.

    :param network: the name or the ID of the network of new ones, if the user has chosen it
    """

    def __init__(
        self, neutron: Neutron, cluster: str, requests: Sequence[Request], project_id: str, network: str | None
    ) -> None:
        self._neutron, self._cluster, self._requests = neutron, cluster, requests
        self._project_id, self._network = project_id, network
        found = neutron.floating_ips(project_id=project_id)
        # An administrator can assign one of another project.
        if bare := {r.port_id for r in requests if r.state != "kept"} - {None, *(ip.port_id for ip in found)}:
            found += neutron.floating_ips(port_id=list(bare))
        self.own = [ip for ip in found if value(ip, CLUSTER) == cluster]
        self._by_port = {ip.port_id: ip for ip in found if ip.port_id}
        self.rest = [ip for ip in self.own if not any(ip.port_id == r.port_id for r in requests if r.port_id)]
        self.before: dict[str, Mapping[str, Any]] = {}

    def plan(self, spare: Collection[str] = ()) -> Plan:
        """Return the plan. Its result has what there will be, by the names of the VIPs, as `result` shows it.

        :param spare: the cluster's ports that no VIP needs. A VIP whose address was edited has its floating IP there
        """
        plan = Plan()
        # Those that need a floating IP choose first.
        for request in sorted(self._requests, key=lambda request: request.state != "present"):
            there = self._by_port.get(request.port_id or "")
            if request.state == "present":
                self._provide(plan, request, there, spare)
            elif request.state == "kept":
                plan.result |= {request.name: result(there)} if there else {}
            else:
                self._withdraw(plan, request, there)
        return plan

    def let_go(self, plan: Plan, found: FloatingIp, user: str = "", unassign: bool = False) -> None:
        """Plan the end of a floating IP.

        :param unassign: whether a brought one leaves its port even if a person may have assigned it
        """
        subject = f"the floating IP {found.address}"
        take = partial(self._neutron.assign_floating_ip, found, None)
        leaves = found.port_id and (unassign or _ASSIGNED in found.tags)
        let_go(
            plan,
            self._cluster,
            subject,
            mark_of(found),
            delete=[Step(subject, found.id, None, partial(self._neutron.delete_floating_ip, found))],
            give_back=[Step(f"the assignment of {subject}", found.port_id, None, take)] if leaves else [],
            user=user,
            forget=forgetting(self._neutron, subject, found),
        )

    def _meant(self, request: Request) -> list[FloatingIp]:
        """Return those of the rest whose marks name a VIP, the one that was made for its address first."""
        made = [ip for ip in self.rest if not ip.port_id and request.address and value(ip, _ADDRESS) == request.address]
        return [*made, *(ip for ip in self.rest if value(ip, VIP) == request.name and ip not in made)]

    def _provide(self, plan: Plan, request: Request, there: FloatingIp | None, spare: Collection[str]) -> None:
        meant = [] if there else self._meant(request)
        if free := [ip for ip in meant if ip.port_id is None or ip.port_id in spare]:
            there = free[0]
            self.rest.remove(there)
        if there:
            self._keep(plan, request, there)
        elif meant:
            used = ", ".join(f"{ip.address} is assigned to the port {ip.port_id}" for ip in meant)
            plan.problems.append(f"{request}: expected its floating IP to be free or assigned to the VIP; {used}")
        else:
            self._create(plan, request)

    def _keep(self, plan: Plan, request: Request, found: FloatingIp) -> None:
        subject, moves = f"the floating IP {found.address}", not found.port_id or found.port_id != request.port_id
        more = [*marks(self._cluster, request.name), *([_ASSIGNED] if moves and not is_made(found) else [])]
        # One that somebody else has assigned stays as it is.
        tags = with_marks(found, *more) if found in self.own else found.tags
        if not mark_of(found):
            plan.brought.append(subject)
        plan.references += tagging(self._neutron, subject, found, tags)
        if moves:
            take = partial(self._neutron.assign_floating_ip, found, request.port_id) if request.port_id else None
            plan.references.append(Step(f"the assignment of {subject}", found.port_id, request.name, take))
        self.before[request.name] = result(found)
        plan.result[request.name] = result(replace(found, tags=tuple(tags), port_id=request.port_id))

    def _create(self, plan: Plan, request: Request) -> None:
        try:
            network_id = _external_network(self._neutron, request, self._network)
        except ValueError as error:
            plan.problems.append(f"{request}: {error}")
            return
        tags, take = marks(self._cluster, request.name), None
        if request.port_id:
            description = " ".join([*tags, *([_ADDRESS + request.address] if request.address else [])])
            take = partial(self._neutron.create_floating_ip, network_id, request.port_id, description, self._project_id)
        plan.references.append(Step(f"the floating IP of VIP {request.name}", None, network_id, take))
        plan.result[request.name] = result(FloatingIp("", "", network_id, request.port_id, tags=tags))

    def _withdraw(self, plan: Plan, request: Request, there: FloatingIp | None) -> None:
        if there and there not in self.own and request.state == "absent":
            plan.problems.append(
                f"{request}: expected no floating IP that somebody else has assigned to the VIP; it has "
                f"{there.address}. To unassign that: openstack floating ip unset --port {there.id}"
            )
            return
        free = [ip for ip in self._meant(request) if ip.port_id is None and mark_of(ip)]
        self.rest = [ip for ip in self.rest if ip not in free]
        for found in [there, *free] if there else free:
            self.before[request.name] = result(found)
            self.let_go(plan, found, unassign=request.state == "absent")


def result(found: FloatingIp) -> dict[str, Any]:
    """Return a floating IP in the form in which the module does."""
    return {
        "id": found.id or None,
        "address": found.address or None,
        "port_id": found.port_id,
        "network_id": found.network_id,
        "tags": sorted(found.tags),
    }


def _external_network(neutron: Neutron, request: Request, name: str | None) -> str:
    """Return the ID of the network of a new floating IP.

    :param name: its name or ID, if the user has chosen it
    :raises ValueError: if there is none, or several
    """
    known = neutron.external_networks()
    there = ", ".join(f"{label} ({key})" for key, label in known.items()) or "none"
    if name is not None:
        found = [key for key, label in known.items() if name in (key, label)]
        if len(found) != 1:
            raise ValueError(f"expected one external network {name!r} as `network`; there are {there}")
        return found[0]
    subnet_id = request.subnet_id or neutron.subnet_of(request.port_id)
    routers = neutron.gateways(subnet_id) if subnet_id else []
    found = [network_id for network_id in routers if network_id]
    if found:
        return found[0]
    if routers:
        raise ValueError(f"expected a router with an external gateway in the subnet {subnet_id}; it has none")
    if len(known) != 1:
        raise ValueError(f"expected the external network in `network`, as no router tells it; there are {there}")
    return next(iter(known))
