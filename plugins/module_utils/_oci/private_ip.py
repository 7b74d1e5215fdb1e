# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Plan the creation, update and deletion of private IPs, both IPv4 and IPv6."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from ipaddress import ip_address, ip_network
from typing import Any, Literal

from .._cloud.ownership import CLUSTER_TAG, Mark, plan_removal
from .._cloud.steps import Plan, Step
from .errors import PlanError
from .item import is_known
from .marks import BROUGHT_TAG, mark_of, marked
from .network import NetworkApi
from .records import (
    EPHEMERAL,
    PER_VNIC,
    RESERVED,
    DefinedTags,
    Family,
    NewPrivateIp,
    PrivateIpRecord,
    Reference,
    family,
    merged,
)

_EXPECTED = "expected an IPv4 or IPv6 address without a prefix"


def canonical(option: str, addresses: Iterable[str]) -> list[str]:
    """Return the addresses in canonical form. Raises a PlanError that lists every invalid address."""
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
class PrivateIpRequest:
    """The desired state of the private IP at one address.

    :param address: in canonical form
    :param vnic_ids: the VNICs that may hold the private IP, all in one subnet
    :param display_name: None leaves the name unchanged
    :param tags: free-form tags to set; other tags are kept
    :param label: the name of the request in messages
    :param vnic_id: the VNIC, out of `vnic_ids`, to assign the private IP to; None leaves the assignment unchanged
    :param allow_reassociation: whether the private IP may be moved from another VNIC to `vnic_id`
    :param delete_in_use: whether the private IP may be deleted while a route rule or a public IP points at it
    :param subnet_id: the private IP's subnet; None means the subnet of the VNICs
    :param cluster: the owning cluster. With None, no ownership tag is set, and ownership is not checked on deletion
    :param renames: whether `display_name` also applies to a private IP that the user brought
    :param stays: whether a private IP that the user brought is given back on its present VNIC instead of its first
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
    renames: bool = True
    defined_tags: DefinedTags = field(default_factory=dict)
    stays: bool = False

    @classmethod
    def from_param(cls, index: int, param: Mapping[str, Any], cluster: str | None = None) -> PrivateIpRequest:
        """Parse one entry of the module option `private_ips`. Raises a PlanError that lists all its problems."""
        label = param["label"] or f"private_ips[{index}].address"
        given = param["address"]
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
            tags=param["tags"] or {},
            label=label,
            vnic_id=param["vnic_id"],
            allow_reassociation=param["allow_reassociation"],
            delete_in_use=param["delete_in_use"],
            subnet_id=param["subnet_id"],
            cluster=cluster,
            defined_tags=param.get("defined_tags") or {},
        )


def parse(params: Iterable[Mapping[str, Any]], cluster: str | None = None) -> tuple[PrivateIpRequest, ...]:
    """Parse the module option `private_ips`. Raises a PlanError that lists all problems."""
    requests: list[PrivateIpRequest] = []
    problems: list[str] = []
    for index, param in enumerate(params):
        try:
            request = PrivateIpRequest.from_param(index, param, cluster)
        except PlanError as error:
            problems += error.problems
            continue
        duplicate = next((r for r in requests if r.address == request.address), None)
        if duplicate is not None:
            problems.append(
                f"{request.label} = {request.address!r}: expected once, {duplicate.label} has this address too"
            )
        requests.append(request)
    if problems:
        raise PlanError(problems)
    return tuple(requests)


def is_deleted(request: PrivateIpRequest, found: PrivateIpRecord) -> bool:
    """Return whether the request deletes this private IP, provided that nothing refers to it."""
    mark = mark_of(found.tags)
    is_ours = request.cluster is None or bool(mark and mark.is_made and mark.cluster == request.cluster)
    return request.state == "absent" and is_ours and not is_used_by_others(request, found)


def is_used_by_others(request: PrivateIpRequest, found: PrivateIpRecord) -> bool:
    """Return whether a private IP is a VNIC's primary address, or is on a VNIC that the request does not list."""
    return found.is_primary or found.vnic_id not in (None, *request.vnic_ids)


def unlisted(
    cluster: str | None, requested: Iterable[str], current: Iterable[PrivateIpRecord]
) -> list[PrivateIpRecord]:
    """Return the private IPs that have the cluster's ownership tag, but whose address is not in `requested`."""
    listed = set(requested)
    # A private IP whose tags are unknown cannot be proved to be the cluster's, so it is left alone.
    others = (p for p in current if p.address not in listed and is_known(p.tags))
    return [p for p in others if (mark := mark_of(p.tags)) and mark.cluster == cluster]


def plan(
    network: NetworkApi,
    requests: Sequence[PrivateIpRequest],
    current: Sequence[PrivateIpRecord],
    references: Mapping[str, Sequence[Reference]],
    instances: Mapping[str, str],
) -> Plan:
    """Plan the requested private IPs. The plan's result has the future state of each wanted one, by address.

    :param requests: each must have `subnet_id` set
    :param current: all private IPs of the requested address families in the requests' subnets
    :param references: the route rules and public IPs that point at each private IP to be deleted, by its OCID
    :param instances: instance names by VNIC OCID, where known, for messages about somebody else's VNICs
    """
    before: dict[str, Any] = {}
    after: dict[str, Any] = {}
    todo = Plan(problems=_address_limit_problems(requests, current), diff={"before": before, "after": after})
    todo.problems += _range_problems(requests, current)
    found = {(p.subnet_id, p.address): p for p in current}
    # A region supports reserved private IPs entirely or not at all, so one private IP with a lifetime proves it.
    reserving = any(p.lifetime is not None for p in current) if current else None
    for request in requests:
        address = request.address
        existing = found.get((str(request.subnet_id), request.address))
        if existing is not None:
            todo.problems += filter(None, [_problem(request, existing, references, instances)])
            before[address] = _diff_fields(request, existing.shown())
        if request.state == "present":
            todo.result[address] = (
                _keep(todo, network, request, existing) if existing else _new(todo, network, request, reserving)
            )
            after[address] = _diff_fields(request, todo.result[address])
        elif existing is not None and not _plan_removal(todo, network, request, existing, instances):
            after[address] = {**before[address], "tags": marked(existing.tags, None)}
    return todo


def _new(todo: Plan, network: NetworkApi, request: PrivateIpRequest, reserving: bool | None) -> dict[str, Any]:
    """Plan to create a private IP, and return its predicted state."""
    tags = marked(request.tags, Mark(request.cluster, is_made=True)) if request.cluster else dict(request.tags)
    fallback = None if reserving else request.vnic_id or next(iter(request.vnic_ids), None)
    new = NewPrivateIp(
        str(request.subnet_id),
        request.address,
        request.vnic_id,
        RESERVED,
        request.display_name,
        tags,
        fallback,
        request.defined_tags,
    )
    if reserving is False:
        new = new.unreserved()
        if not request.vnic_ids:
            expected = "expected a VNIC in vnic_ids: the region's service reserves no private IPs"
            todo.problems.append(f"{request.label} = {request.address!r}: {expected}")
    todo.steps.append(Step(f"the private IP {request.address}", None, tags, partial(network.create_private_ip, new)))
    fields = {key: getattr(new, key) for key in ("subnet_id", "vnic_id", "lifetime", "display_name", "tags")}
    return {"id": None, "compartment_id": None, "is_primary": False, **fields}


def _keep(todo: Plan, network: NetworkApi, request: PrivateIpRequest, found: PrivateIpRecord) -> dict[str, Any]:
    """Plan to update an existing private IP, and return its future state."""
    tags = {**found.tags, **request.tags}
    mark = mark_of(found.tags)
    if request.cluster and mark is None:
        todo.brought.append(f"the private IP {found.address}")
        # Record the original VNIC and lifetime in the tag, so that they can be restored for the user later.
        origin = (found.vnic_id, found.lifetime or EPHEMERAL) if found.vnic_id else ()
        tags = marked(tags, Mark(request.cluster, False, origin))
    is_renamed = request.display_name is not None and (request.renames or (mark and mark.is_made))
    wanted: dict[str, Any] = {
        "lifetime": found.lifetime and RESERVED,
        "display_name": request.display_name if is_renamed else found.display_name,
        "tags": tags,
        "vnic_id": request.vnic_id or found.vnic_id,
    }
    if request.defined_tags:
        wanted["defined_tags"] = merged(found.defined_tags, request.defined_tags)
    todo.steps += _update_steps(network, found, wanted)
    return replace(found, **wanted).shown()


def _plan_removal(
    todo: Plan, network: NetworkApi, request: PrivateIpRequest, found: PrivateIpRecord, instances: Mapping[str, str]
) -> bool:
    """Plan to delete an unwanted private IP, or to restore it if the user brought it. Return whether it is deleted."""
    subject = f"the private IP {found.address}"
    mark = mark_of(found.tags)
    restore = []
    if mark and request.stays and found.vnic_id:
        lifetime = mark.details[-1] if mark.details and found.lifetime else found.lifetime
        restore = _update_steps(network, found, {"lifetime": lifetime})
    elif mark and mark.details and mark.details[0] in request.vnic_ids:
        origin = {"vnic_id": mark.details[0], "lifetime": found.lifetime and mark.details[-1]}
        restore = _update_steps(network, found, origin)
    elif mark and found.vnic_id and found.lifetime == RESERVED:
        restore = [Step(f"{subject} from its VNIC", found.vnic_id, None, partial(network.detach_private_ip, found))]
    return plan_removal(
        todo,
        request.cluster or "",
        subject,
        mark if request.cluster else Mark("", is_made=True),
        delete=[Step(subject, found.id, None, partial(network.delete_private_ip, found))],
        restore=restore,
        used_by=_holder(found, instances) if is_used_by_others(request, found) else "",
        unmark=_update_steps(network, found, {"tags": marked(found.tags, None)}),
    )


def _update_steps(network: NetworkApi, found: PrivateIpRecord, wanted: Mapping[str, Any]) -> list[Step]:
    changes = {key: value for key, value in wanted.items() if value != getattr(found, key)}
    before = {key: getattr(found, key) for key in changes}
    apply = partial(network.update_private_ip, found, changes)
    subject = f"{'the name of ' if set(changes) == {'display_name'} else ''}the private IP {found.address}"
    return [Step(subject, before, changes, apply, affects_service=False)] if changes else []


def _holder(found: PrivateIpRecord, instances: Mapping[str, str]) -> str:
    instance = instances.get(found.vnic_id or "")
    return f"the instance {instance!r}, on VNIC {found.vnic_id}" if instance else f"VNIC {found.vnic_id}"


def _use_by_others(
    request: PrivateIpRequest, found: PrivateIpRecord, other: Mark | None, instances: Mapping[str, str]
) -> str:
    """Say what was expected of an address, and who uses it. `other` is the mark of another cluster."""
    expected = "an address that nothing uses" if request.state == "present" else "a private IP of this cluster"
    role = "the primary private IP" if found.is_primary else "a private IP"
    where = f"{_holder(found, instances)} ({found.display_name!r}, {found.id})"
    whose = f", and belongs to the cluster {other.cluster!r}" if other else ""
    return f"expected {expected}; it is {role} of {where}{whose}"


def _problem(
    request: PrivateIpRequest,
    found: PrivateIpRecord,
    references: Mapping[str, Sequence[Reference]],
    instances: Mapping[str, str],
) -> str | None:
    """Return why the request cannot be applied to the private IP that has its address, or None."""
    subject = f"{request.label} = {request.address!r}"
    mark = mark_of(found.tags)
    other = mark if mark and request.cluster not in (None, mark.cluster) else None
    if is_used_by_others(request, found):
        if request.state == "absent" and request.cluster:
            return None
        return f"{subject}: {_use_by_others(request, found, other, instances)}"
    if other:
        return (
            f"{subject}: expected an address of the cluster {request.cluster!r}; it belongs to the cluster "
            f"{other.cluster!r}, by its tag {CLUSTER_TAG if other.is_made else BROUGHT_TAG}. If you have only renamed "
            f"the inventory's group, keep the cluster's name: write cloudvip_cluster: {other.cluster} into the "
            "group_vars of the new group. If the other cluster has given the address up, delete that tag from "
            f"{found.id}"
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


def _range_problems(requests: Sequence[PrivateIpRequest], current: Iterable[PrivateIpRecord]) -> list[str]:
    """Return an error for each wanted address in a private IP that is a range, which OCI moves only as a whole."""
    ranges = [(p, ip_network((p.address, p.prefix_length), strict=False)) for p in current if p.prefix_length]
    return [
        f"{request.label} = {request.address!r}: expected a single address; it is in the range {block} ({found.id}), "
        "which would move as a whole. Choose an address outside of that range"
        for request in requests
        for found, block in ranges
        if request.state == "present" and ip_address(request.address) in block and found.subnet_id == request.subnet_id
    ]


def _address_limit_problems(requests: Sequence[PrivateIpRequest], current: Iterable[PrivateIpRecord]) -> list[str]:
    """Return an error for each VNIC that would exceed its address limit if it held all of its requested addresses."""
    requested = {r.address for r in requests}
    wanted: dict[tuple[str, Family], list[PrivateIpRequest]] = {}
    for request in requests:
        if request.state == "present":
            for vnic_id in request.vnic_ids:
                wanted.setdefault((vnic_id, family(request.address)), []).append(request)
    others: dict[tuple[str | None, Family], int] = {}
    for private_ip in current:
        if private_ip.address not in requested and is_known(private_ip.vnic_id):
            key = private_ip.vnic_id, private_ip.family
            others[key] = others.get(key, 0) + 1
    return [
        f"{addresses[-1].label} = {addresses[-1].address!r}: expected at most {PER_VNIC[kind]} {kind} addresses on "
        f"VNIC {vnic_id}: it already has {count} other addresses, and {len(addresses)} are requested"
        for (vnic_id, kind), addresses in wanted.items()
        if (count := others.get((vnic_id, kind), 0)) + len(addresses) > PER_VNIC[kind]
    ]


def _diff_fields(request: PrivateIpRequest, shown: Mapping[str, Any]) -> dict[str, Any]:
    """Return the fields of a private IP that the request controls, for the diff. `vnic_id` counts only if requested."""
    keys = ["lifetime", "display_name", "tags", *(["vnic_id"] if request.vnic_id else [])]
    return {key: shown[key] for key in keys}
