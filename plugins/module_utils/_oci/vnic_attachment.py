# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Parse and validate requests to attach VNICs to instances or to detach them; pure functions."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from ipaddress import IPv4Address, IPv4Network, ip_address
from typing import Any, Literal

from .._cloud.ownership import Mark
from .errors import PlanError
from .item import require_known
from .marks import marked
from .records import Vnic


@dataclass(frozen=True)
class VnicAttachment:
    """The attachment of a VNIC to an instance. `vnic_id` is None until the attachment is complete."""

    id: str
    instance_id: str
    subnet_id: str
    vnic_id: str | None
    lifecycle_state: str


@dataclass(frozen=True)
class AttachedVnic(Vnic):
    """A VNIC, with the OCIDs of its attachment and its instance."""

    attachment_id: str
    instance_id: str


@dataclass(frozen=True)
class VnicAttachmentRequest:
    """The desired state of an instance's VNIC in one subnet.

    :param display_name: the name for a new VNIC; with `absent`, the name of the VNIC to detach
    :param private_ip: the primary private IP of a VNIC to attach; None lets the cloud choose
    :param nsg_ids: the network security groups of a VNIC to attach
    :param label: the name of the request in messages and results
    :param vip: an address that the subnet must contain; None skips the check
    """

    instance_id: str
    subnet_id: str
    display_name: str
    private_ip: str | None
    nsg_ids: tuple[str, ...]
    skip_source_dest_check: bool
    state: Literal["present", "absent"]
    label: str
    vip: str | None = None
    tags: Mapping[str, str] = field(default_factory=dict)

    @classmethod
    def from_param(cls, index: int, param: Mapping[str, Any], cluster: str | None) -> VnicAttachmentRequest:
        """Parse one entry of the module option `attachments`. Raises ValueError if it is invalid."""
        label = param["label"] or f"attachments[{index}]"
        private_ip = param["private_ip"]
        if private_ip is not None:
            try:
                private_ip = str(IPv4Address(private_ip))
            except ValueError as error:
                raise ValueError(f"{label}.private_ip = {private_ip!r}: expected an IPv4 address") from error
        return cls(
            instance_id=param["instance_id"],
            subnet_id=param["subnet_id"],
            display_name=param["display_name"],
            private_ip=private_ip,
            nsg_ids=tuple(param["nsg_ids"] or ()),
            skip_source_dest_check=param["skip_source_dest_check"],
            state=param["state"],
            label=label,
            vip=param["vip"],
            tags=marked({}, Mark(cluster, is_made=True) if cluster else None),
        )


def pod_vnic_name(cluster: str, subnet_id: str) -> str:
    """Return the name of the VNICs that a cluster attaches for its PODs in a subnet."""
    return f"{cluster}-{subnet_id[-8:]}"


def parse(params: Iterable[Mapping[str, Any]], cluster: str | None = None) -> tuple[VnicAttachmentRequest, ...]:
    """Parse the module option `attachments`. Raises a PlanError that lists all problems."""
    requests: list[VnicAttachmentRequest] = []
    problems: list[str] = []
    for index, param in enumerate(params):
        try:
            request = VnicAttachmentRequest.from_param(index, param, cluster)
        except ValueError as error:
            problems.append(str(error))
            continue
        for duplicate in requests:
            if duplicate.label == request.label:
                problems.append(f"attachments[{index}].label = {request.label!r}: expected a label of its own")
            elif (duplicate.instance_id, duplicate.subnet_id) == (request.instance_id, request.subnet_id):
                problems.append(
                    f"{request.label}.subnet_id = {request.subnet_id!r}: expected at most one VNIC of an instance in "
                    f"each subnet, but {duplicate.label} already gives this instance one there. Remove one of the two "
                    "entries, or choose another subnet"
                )
        requests.append(request)
    if problems:
        raise PlanError(problems)
    return tuple(requests)


def find(request: VnicAttachmentRequest, vnics: Iterable[AttachedVnic]) -> AttachedVnic | None:
    """Return the instance's VNIC in the requested subnet. `present` prefers a matching name; `absent` requires one."""
    existing = [v for v in vnics if (v.instance_id, v.subnet_id) == (request.instance_id, request.subnet_id)]
    named = [v for v in existing if v.display_name == request.display_name]
    return next(iter(named if request.state == "absent" else [*named, *existing]), None)


def obstacle(request: VnicAttachmentRequest, vnic: AttachedVnic, addresses: Sequence[str]) -> str | None:
    """Return why a VNIC cannot be detached, or None if it can. `addresses` are its secondary private IPs."""
    given = f"{request.label}.display_name = {request.display_name!r}: expected a"
    if vnic.is_primary:
        return f"{given} secondary VNIC; {vnic.id} is the primary one of its instance"
    if addresses:
        return f"{given} VNIC without secondary private IPs; {vnic.id} has {', '.join(addresses)}"
    return None


def check_subnets(requests: Iterable[VnicAttachmentRequest], cidrs: Mapping[str, Sequence[str]]) -> None:
    """Raise PlanError if a request's VIP is outside the request's subnet.

    :param cidrs: the IPv4 blocks of each subnet
    """
    problems = [
        f"{r.label}.subnet_id = {r.subnet_id!r}: expected the subnet of {r.vip}; this one is {', '.join(own)}"
        for r in requests
        if r.vip is not None
        and (own := cidrs[r.subnet_id])
        and not any(ip_address(r.vip) in IPv4Network(cidr) for cidr in own)
    ]
    if problems:
        raise PlanError(problems)


def result(request: VnicAttachmentRequest, vnic: AttachedVnic | None, cidrs: Sequence[str]) -> dict[str, Any]:
    """Return a VNIC in the format of the module's result. If `vnic` is None, predict the values from the request.

    :param cidrs: the IPv4 blocks of the VNIC's subnet
    """
    address = request.private_ip if vnic is None else vnic.private_ip
    return {
        "instance_id": request.instance_id,
        "subnet_id": request.subnet_id,
        "subnet_cidr": cidr_of(address, cidrs),
        "vnic_id": None if vnic is None else vnic.id,
        "display_name": request.display_name if vnic is None else require_known(vnic.display_name),
        "mac_address": None if vnic is None else require_known(vnic.mac_address),
        "private_ip": address,
    }


def cidr_of(address: str | None, cidrs: Sequence[str]) -> str | None:
    """Return the IPv4 block of a subnet that contains an address; otherwise the first block, if there is one."""
    containing = [cidr for cidr in cidrs if address and IPv4Address(address) in IPv4Network(cidr)]
    return next(iter(containing or cidrs), None)
