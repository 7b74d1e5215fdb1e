# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""Private IPs, IPv4 and IPv6: compare the wanted ones with the existing ones, and plan the change; pure functions."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from ipaddress import ip_address
from typing import Any, Literal

from .errors import PlanError

Family = Literal["IPv4", "IPv6"]

PER_VNIC: Mapping[Family, int] = {"IPv4": 64, "IPv6": 32}
"""How many addresses a VNIC can hold, including its primary one."""

EPHEMERAL = "EPHEMERAL"
RESERVED = "RESERVED"

CLUSTER_TAG = "cloudvip-cluster"
"""The free-form tag with the name of the cluster that uses an object."""

_EXPECTED = "expected an IPv4 or IPv6 address without a prefix"


def family(address: str) -> Family:
    """Return the family of a valid address."""
    return "IPv6" if ":" in address else "IPv4"


def canonical(option: str, addresses: Iterable[str]) -> list[str]:
    """Return the addresses in canonical form. Raises PlanError with all invalid ones."""
    given = list(addresses)
    problems = []
    for index, address in enumerate(given):
        try:
            given[index] = str(ip_address(address))
        except ValueError:
            problems.append(f"{option}[{index}] = {address!r}: {_EXPECTED}")
    if problems:
        raise PlanError(problems)
    return given


@dataclass(frozen=True)
class PrivateIp:
    """A private IP object or an IPv6 object of the cloud.

    :param vnic_id: None while it is unassigned
    :param lifetime: None in regions without lifetimes, where all private IPs are ephemeral
    """

    id: str
    address: str
    subnet_id: str
    vnic_id: str | None
    is_primary: bool
    lifetime: str | None
    display_name: str
    tags: Mapping[str, str] = field(default_factory=dict)
    compartment_id: str | None = None

    @property
    def family(self) -> Family:
        """Return the family of its address."""
        return family(self.address)


@dataclass(frozen=True)
class Subnet:
    """The VCN and compartment of a subnet, and whether its VNICs can have public IPs."""

    id: str
    vcn_id: str
    compartment_id: str
    prohibits_public_ips: bool = False


@dataclass(frozen=True)
class Route:
    """A rule of a route table, with its next hop."""

    table_id: str
    table: str
    destination: str
    network_entity_id: str


@dataclass(frozen=True)
class Reference:
    """A reference to a private IP.

    :param id: the OCID of the route table or of the public IP
    :param name: the rule's destination, or the public IP's display name
    :param text: a description with both
    """

    id: str
    name: str
    text: str


@dataclass(frozen=True)
class Request:
    """The wanted object at one address.

    :param address: in canonical form
    :param vnic_ids: the VNICs that may have it, all in one subnet
    :param display_name: None leaves the name as it is
    :param tags: free-form tags to set; the object keeps its others
    :param label: the name of the request in messages
    :param vnic_id: one of `vnic_ids`, to which it must be assigned; None leaves it where it is
    :param allow_reassociation: whether it may move from another VNIC to `vnic_id`
    :param delete_in_use: whether it may be deleted while something refers to it
    :param subnet_id: its subnet; None if it is the subnet of the VNICs
    :param cluster: the cluster that uses it; None skips the check for other clusters
    """

    address: str
    vnic_ids: tuple[str, ...]
    state: Literal["present", "absent"]
    display_name: str | None
    tags: Mapping[str, str]
    label: str
    vnic_id: str | None = None
    allow_reassociation: bool = False
    delete_in_use: bool = False
    subnet_id: str | None = None
    cluster: str | None = None

    @classmethod
    def from_param(cls, index: int, param: Mapping[str, Any], cluster: str | None = None) -> Request:
        """Read an entry of the module's option `private_ips`. Raises PlanError with all its problems."""
        label, given = param["label"] or f"private_ips[{index}].address", param["address"]
        problems = []
        try:
            given = str(ip_address(given))
        except ValueError:
            problems.append(f"{label} = {given!r}: {_EXPECTED}")
        if not param["vnic_ids"] and param["subnet_id"] is None:
            problems.append(f"{label} = {given!r}: expected at least one VNIC in vnic_ids, or subnet_id")
        elif param["vnic_id"] not in (None, *param["vnic_ids"]):
            problems.append(f"{label} = {given!r}: expected one of vnic_ids as vnic_id, not {param['vnic_id']!r}")
        if problems:
            raise PlanError(problems)
        return cls(
            address=given,
            vnic_ids=tuple(param["vnic_ids"]),
            state=param["state"],
            display_name=param["display_name"],
            tags={**(param["tags"] or {}), **({CLUSTER_TAG: cluster} if cluster else {})},
            label=label,
            vnic_id=param["vnic_id"],
            allow_reassociation=param["allow_reassociation"],
            delete_in_use=param["delete_in_use"],
            subnet_id=param["subnet_id"],
            cluster=cluster,
        )


@dataclass(frozen=True)
class Create:
    """Create an object at an address that has none.

    :param vnic_id: None for an unassigned one, which the cluster will assign
    :param fallback_vnic_id: its VNIC if the region turns out to reserve no private IPs; None if that is known
    """

    subnet_id: str
    address: str
    vnic_id: str | None
    lifetime: str
    display_name: str | None
    tags: Mapping[str, str]
    fallback_vnic_id: str | None

    @property
    def family(self) -> Family:
        """Return the family of its address."""
        return family(self.address)

    def unreserved(self) -> Create:
        """Return the same step for a region that cannot reserve private IPs, where an address needs a VNIC."""
        return replace(self, vnic_id=self.fallback_vnic_id, lifetime=EPHEMERAL, fallback_vnic_id=None)


@dataclass(frozen=True)
class Update:
    """Change an object. `changes` has fields of PrivateIp, with `vnic_id` only if the request names a VNIC."""

    current: PrivateIp
    changes: Mapping[str, Any]


@dataclass(frozen=True)
class Delete:
    """Delete an object."""

    current: PrivateIp


Action = Create | Update | Delete


@dataclass(frozen=True)
class Plan:
    """The plan. The mappings are by address, and leave out addresses without an object.

    :param before: the requested fields of the objects, before the change
    :param after: the same fields after the change
    :param results: what there will be, as `result` shows it; `id` and `compartment_id` are None for what is yet to be
        created
    """

    actions: tuple[Action, ...]
    before: Mapping[str, Mapping[str, Any]]
    after: Mapping[str, Mapping[str, Any]]
    results: Mapping[str, Mapping[str, Any]]


def parse(params: Iterable[Mapping[str, Any]], cluster: str | None = None) -> tuple[Request, ...]:
    """Read the module's option `private_ips`. Raises PlanError with all problems."""
    requests: list[Request] = []
    problems: list[str] = []
    for index, param in enumerate(params):
        try:
            request = Request.from_param(index, param, cluster)
        except PlanError as error:
            problems += error.problems
            continue
        twin = next((r for r in requests if r.address == request.address), None)
        if twin is not None:
            problems.append(f"{request.label} = {request.address!r}: expected once, {twin.label} has this address too")
        requests.append(request)
    if problems:
        raise PlanError(problems)
    return tuple(requests)


def to_delete(requests: Iterable[Request], subnets: Mapping[str, str], current: Iterable[PrivateIp]) -> list[PrivateIp]:
    """Return the objects that would be deleted if they had no references. The parameters are those of `plan`."""
    found = _found(subnets, current)
    return [
        there
        for r in requests
        if r.state == "absent" and not r.delete_in_use and (there := found.get(r.address)) and not _is_foreign(r, there)
    ]


def holders(requests: Iterable[Request], subnets: Mapping[str, str], current: Iterable[PrivateIp]) -> list[str]:
    """Return other VNICs than the cluster's that have a requested address. The parameters are those of `plan`."""
    found = _found(subnets, current)
    return [
        there.vnic_id
        for r in requests
        if (there := found.get(r.address)) and there.vnic_id not in (None, *r.vnic_ids) and there.vnic_id
    ]


def unlisted(requests: Sequence[Request], current: Iterable[PrivateIp]) -> list[PrivateIp]:
    """Return the objects of the cluster that the request does not contain."""
    cluster = next((r.cluster for r in requests), None)
    asked = {r.address for r in requests}
    own = {vnic_id for r in requests for vnic_id in r.vnic_ids}
    return [
        p
        for p in current
        if cluster and p.address not in asked and not p.is_primary
        # The name identifies an object without the tag, but only if no other cluster can have the same name.
        if p.tags.get(CLUSTER_TAG, cluster if p.display_name.startswith(f"{cluster}-") else None) == cluster
        and (CLUSTER_TAG in p.tags or p.vnic_id in own)
    ]


def plan(
    requests: Sequence[Request],
    subnets: Mapping[str, str],
    current: Sequence[PrivateIp],
    references: Mapping[str, Sequence[Reference]],
    instances: Mapping[str, str] | None = None,
) -> Plan:
    """Compare the wanted objects with the existing ones.

    :param subnets: the subnet of each requested address
    :param current: all private IPs of those subnets, of the requested families
    :param references: what refers to those that `to_delete` returns, by OCID
    :param instances: the names of the instances of `holders`, by VNIC, as far as they are known
    :raises PlanError: with all problems
    """
    found = _found(subnets, current)
    problems = [
        p for r in requests if r.address in found and (p := _problem(r, found[r.address], references, instances or {}))
    ]
    problems += _overfull(requests, current)
    # One object tells enough, because lifetimes are the same in the whole region.
    reserving = current[0].lifetime is not None if current else None
    if reserving is False:
        problems += [
            f"{r.label} = {r.address!r}: expected a VNIC in vnic_ids: the region's service reserves no private IPs"
            for r in requests
            if r.state == "present" and r.address not in found and not r.vnic_ids
        ]
    if problems:
        raise PlanError(problems)
    actions: list[Action] = []
    before: dict[str, Mapping[str, Any]] = {}
    after: dict[str, Mapping[str, Any]] = {}
    results: dict[str, Mapping[str, Any]] = {}
    for request in requests:
        address, there = request.address, found.get(request.address)
        action = _action(request, there, subnets[address], reserving)
        if action is not None:
            actions.append(action)
        if there is not None:
            before[address] = _decided(request, result(there))
        if (then := _then(there, action)) is not None:
            results[address] = then
            after[address] = _decided(request, then)
    return Plan(tuple(actions), before, after, results)


def result(found: PrivateIp) -> dict[str, Any]:
    """Return an object in the form in which the modules do."""
    return {
        "id": found.id,
        "subnet_id": found.subnet_id,
        "compartment_id": found.compartment_id,
        "vnic_id": found.vnic_id,
        "is_primary": found.is_primary,
        "lifetime": found.lifetime or EPHEMERAL,
        "display_name": found.display_name,
        "tags": dict(found.tags),
    }


def _found(subnets: Mapping[str, str], current: Iterable[PrivateIp]) -> dict[str, PrivateIp]:
    return {p.address: p for p in current if subnets.get(p.address) == p.subnet_id}


def _problem(
    request: Request,
    found: PrivateIp,
    references: Mapping[str, Sequence[Reference]],
    instances: Mapping[str, str],
) -> str | None:
    subject = f"{request.label} = {request.address!r}"
    if _is_used_by_others(request, found):
        expected = "an address that nothing uses" if request.state == "present" else "a private IP of this cluster"
        role = "the primary private IP" if found.is_primary else "a private IP"
        instance = instances.get(found.vnic_id or "")
        where = f"the instance {instance!r}, on VNIC {found.vnic_id}" if instance else f"VNIC {found.vnic_id}"
        cluster = _other_cluster(request, found)
        whose = f", and belongs to the cluster {cluster!r}" if cluster else ""
        return f"{subject}: expected {expected}; it is {role} of {where} ({found.display_name!r}, {found.id}){whose}"
    if cluster := _other_cluster(request, found):
        tagged = CLUSTER_TAG in found.tags
        shown = f"tag {CLUSTER_TAG}" if tagged else f"name, {found.display_name!r}"
        way_out = f"delete that tag from {found.id}" if tagged else f"set display_name: {found.display_name}"
        return (
            f"{subject}: expected an address of the cluster {request.cluster!r}; it belongs to the cluster "
            f"{cluster!r}, by its {shown}. If you have only renamed the inventory's group, keep the cluster's name: "
            f"write cloudvip_cluster: {cluster} into the group_vars of the new group. If the other cluster has given "
            f"the address up, {way_out}"
        )
    if request.state == "absent" and (referring := references.get(found.id)):
        users = ", ".join(r.text for r in referring)
        return (
            f"{subject}: expected nothing to refer to it any more; {found.id} is used by {users}. "
            "Remove that first, or set delete_in_use"
        )
    elsewhere = found.vnic_id not in (None, request.vnic_id)
    if request.state == "present" and request.vnic_id and elsewhere and not request.allow_reassociation:
        return (
            f"{subject}: expected it to be on no VNIC or on vnic_id {request.vnic_id}; it is on VNIC {found.vnic_id}. "
            "Set allow_reassociation to move it"
        )
    return None


def _is_foreign(request: Request, found: PrivateIp) -> bool:
    return _is_used_by_others(request, found) or _other_cluster(request, found) is not None


def _is_used_by_others(request: Request, found: PrivateIp) -> bool:
    return found.is_primary or found.vnic_id not in (None, *request.vnic_ids)


def _other_cluster(request: Request, found: PrivateIp) -> str | None:
    """Return the cluster of an object, if it is not the one in the request."""
    if request.cluster is None:
        return None
    shown = found.tags.get(CLUSTER_TAG)
    if shown is None:
        # An object without the tag has a name made from those of the cluster and the VIP, unless the inventory sets
        # another.
        own, name = f"{request.cluster}-", request.display_name or ""
        end = name.removeprefix(own)
        if end == name or not found.display_name.endswith(f"-{end}"):
            return None
        shown = found.display_name.removesuffix(f"-{end}")
    return None if shown == request.cluster else shown


def _overfull(requests: Sequence[Request], current: Iterable[PrivateIp]) -> list[str]:
    """Check that each VNIC can hold all addresses that name it, in addition to its present ones."""
    asked = {r.address for r in requests}
    wanted: dict[tuple[str, Family], list[Request]] = {}
    for request in requests:
        if request.state == "present":
            for vnic_id in request.vnic_ids:
                wanted.setdefault((vnic_id, family(request.address)), []).append(request)
    others: dict[tuple[str | None, Family], int] = {}
    for private_ip in current:
        if private_ip.address not in asked:
            key = private_ip.vnic_id, private_ip.family
            others[key] = others.get(key, 0) + 1
    return [
        f"{mine[-1].label} = {mine[-1].address!r}: expected at most {PER_VNIC[kind]} {kind} addresses on "
        f"VNIC {vnic_id}: it has {count} of its own or of others, and {len(mine)} are asked for"
        for (vnic_id, kind), mine in wanted.items()
        if (count := others.get((vnic_id, kind), 0)) + len(mine) > PER_VNIC[kind]
    ]


def _changes(request: Request, found: PrivateIp) -> dict[str, Any]:
    changes: dict[str, Any] = {}
    if found.lifetime == EPHEMERAL:
        changes["lifetime"] = RESERVED
    if request.display_name is not None and request.display_name != found.display_name:
        changes["display_name"] = request.display_name
    tags = {**found.tags, **request.tags}
    if tags != found.tags:
        changes["tags"] = tags
    if request.vnic_id is not None and request.vnic_id != found.vnic_id:
        changes["vnic_id"] = request.vnic_id
    return changes


def _action(request: Request, found: PrivateIp | None, subnet_id: str, reserving: bool | None) -> Action | None:
    if request.state == "absent":
        return None if found is None else Delete(found)
    if found is None:
        create = Create(
            subnet_id=subnet_id,
            address=request.address,
            vnic_id=request.vnic_id,
            lifetime=RESERVED,
            display_name=request.display_name,
            tags=request.tags,
            fallback_vnic_id=None if reserving else request.vnic_id or next(iter(request.vnic_ids), None),
        )
        return create.unreserved() if reserving is False else create
    changes = _changes(request, found)
    return Update(found, changes) if changes else None


def _then(found: PrivateIp | None, action: Action | None) -> dict[str, Any] | None:
    if isinstance(action, Create):
        return {
            "id": None,
            "subnet_id": action.subnet_id,
            "compartment_id": None,
            "vnic_id": action.vnic_id,
            "is_primary": False,
            "lifetime": action.lifetime,
            "display_name": action.display_name,
            "tags": dict(action.tags),
        }
    if found is None or isinstance(action, Delete):
        return None
    return result(replace(found, **action.changes) if action else found)


def _decided(request: Request, shown: Mapping[str, Any]) -> dict[str, Any]:
    """Return the fields of an object that the request decides, with its VNIC only if the request names one."""
    keys = ["lifetime", "display_name", "tags", *(["vnic_id"] if request.vnic_id else [])]
    return {key: shown[key] for key in keys}
