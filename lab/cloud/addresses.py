# SPDX-License-Identifier: GPL-3.0-or-later
"""The OCI API for private IPs and IPv6 addresses. The two differ only in their names and permissions."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace
from functools import partial
from ipaddress import IPv6Address
from typing import Any, Generic, TypeVar, cast, get_args

from lab.cloud.call import Call, Operation, Reply, fields, filtered, page, single, typed
from lab.cloud.errors import invalid, not_found
from lab.cloud.records import find, new_etag
from lab.cloud.state import IPV6, PRIVATE_IP, AddressKind, Ipv6, Lifetime, PrivateIp

_A = TypeVar("_A", PrivateIp, Ipv6)
_FIELDS: dict[str, tuple[str, type]] = {
    "displayName": ("display_name", str),
    "freeformTags": ("freeform_tags", dict),
    "definedTags": ("defined_tags", dict),
}
_PLACE: dict[str, tuple[str, type]] = {
    "vnicId": ("vnic_id", str),
    "lifetime": ("lifetime", str),
}
_MOST_TAGS = 10
_RESERVATION = ("subnetId", "lifetime")
"""The request attributes that the API rejects if the emulated region does not support reserved private IPs."""


@dataclass(frozen=True)
class _Kind(Generic[_A]):
    """The API's representation of one kind of address: private IP or IPv6.

    :param kind: the corresponding kind in the cloud's state
    :param hostname: the API attribute for the DNS host name, and the record's field that stores it
    :param more: returns the response attributes that only this kind has
    :param origin: the attributes that can only be set at creation
    :param canonical: normalizes an address in a query
    :param permissions: the permissions that each operation, or part of one, needs; see `_require`
    """

    kind: AddressKind[_A]
    hostname: tuple[str, str]
    more: Callable[[_A], dict[str, Any]]
    origin: Mapping[str, tuple[str, type]]
    canonical: Callable[[str], str]
    permissions: Mapping[str, tuple[str, ...]]

    @property
    def fields(self) -> dict[str, tuple[str, type]]:
        """The attributes that an update can change."""
        name, field = self.hostname
        return {**_FIELDS, name: (field, str)}


def _ipv6(text: str) -> str:
    try:
        return str(IPv6Address(text))
    except ValueError as error:
        raise invalid(f"{text!r} is not an IPv6 address.") from error


_PRIVATE_IP = _Kind(
    PRIVATE_IP,
    ("hostnameLabel", "hostname_label"),
    lambda record: {
        "availabilityDomain": record.availability_domain,
        "vlanId": None,
        "isPrimary": record.is_primary,
        "hostnameLabel": record.hostname_label,
        "ipv4SubnetCidrAtCreation": None,
    },
    {},
    str,
    {
        "list": ("PRIVATE_IP_READ",),
        "get": ("PRIVATE_IP_READ",),
        "create": ("PRIVATE_IP_CREATE", "PRIVATE_IP_ASSIGN", "VNIC_ASSIGN", "SUBNET_ATTACH"),
        "update": ("PRIVATE_IP_UPDATE", "VNIC_ASSIGN", "VNIC_UNASSIGN"),
        "delete": ("PRIVATE_IP_DELETE", "PRIVATE_IP_UNASSIGN", "VNIC_UNASSIGN", "SUBNET_DETACH"),
        # Oracle's policy reference does not say which permissions detaching a private IP needs. Assume the same
        # *_UNASSIGN permissions as for deleting it.
        "detach": ("PRIVATE_IP_UNASSIGN", "VNIC_UNASSIGN"),
    },
)
_IPV6 = _Kind(
    IPV6,
    ("hostname", "hostname"),
    lambda record: {"hostname": record.hostname, "lifecycleState": "AVAILABLE", "systemTags": {}},
    {"ipv6SubnetCidr": ("prefix", str)},
    _ipv6,
    {
        "list": ("IPV6_READ",),
        "list of a VNIC": ("VNIC_READ",),
        "list of a subnet": ("SUBNET_READ",),
        "get": ("IPV6_READ",),
        "create": ("IPV6_CREATE", "SUBNET_ATTACH", "VNIC_ASSIGN"),
        "update": ("IPV6_UPDATE",),
        "move": ("VNIC_ASSIGN", "VNIC_UNASSIGN"),
        "delete": ("IPV6_DELETE", "SUBNET_DETACH", "VNIC_UNASSIGN"),
        # Oracle's policy reference does not say which permissions detaching an IPv6 address needs. Assume those for
        # moving it off its VNIC.
        "detach": ("IPV6_UPDATE", "VNIC_UNASSIGN"),
    },
)


def _require(kind: _Kind[Any], call: Call, subnet_id: str | None, *what: str) -> None:
    """Check the caller's permissions for the operations in `what`.

    An operation absent from `kind.permissions` needs none.
    """
    permissions = (p for each in what for p in kind.permissions.get(each, ()))
    call.require(call.cloud.compartment_of(subnet_id), *permissions)


def _found(kind: _Kind[_A], call: Call, *what: str) -> _A:
    """Return the address in the request's path. Raises ApiError 404 if it is missing or the caller lacks permission."""
    record = find(call.cloud.addresses(kind.kind), call.path["id"])
    _require(kind, call, record.subnet_id, *what)
    return record


def _subnet_of(call: Call, vnic_id: str | None) -> str | None:
    vnic = call.cloud.vnics.get(vnic_id or "")
    return None if vnic is None else vnic.subnet_id


def _shown(kind: _Kind[_A], call: Call, record: _A) -> dict[str, Any]:
    body = {
        "id": record.id,
        "compartmentId": call.cloud.compartment_of(record.subnet_id),
        "subnetId": record.subnet_id,
        "vnicId": record.vnic_id,
        "ipAddress": str(record.address),
        "cidrPrefixLength": record.prefix_length,
        "displayName": record.display_name,
        "routeTableId": record.route_table_id,
        "timeCreated": record.time_created,
        "freeformTags": dict(record.freeform_tags),
        "definedTags": dict(record.defined_tags),
        **kind.more(record),
    }
    if call.cloud.reserved_private_ips:
        body |= {"ipState": _state(record), "lifetime": record.lifetime}
    return body


def _state(record: PrivateIp | Ipv6) -> str:
    return "AVAILABLE" if record.vnic_id is None else "ASSIGNED"


def _given(call: Call, *names: str) -> dict[str, Any]:
    """Return the validated request body, which may only have the attributes `names`. Raises ApiError 400."""
    # Reject the attributes of reserved private IPs if the region lacks that feature. Oracle does not document how such
    # a region really responds.
    known = [n for n in names if call.cloud.reserved_private_ips or n not in _RESERVATION]
    body = call.body(*known)
    lifetime = typed(body, "lifetime", str)
    if lifetime is not None and lifetime not in get_args(Lifetime):
        raise invalid(f"The attribute lifetime must be one of {', '.join(get_args(Lifetime))}.")
    if len(typed(body, "freeformTags", dict) or ()) > _MOST_TAGS:
        raise invalid(f"A resource can have at most {_MOST_TAGS} free-form tags.")
    return body


async def _list(kind: _Kind[_A], call: Call) -> Reply:
    vnic_id = call.query.get("vnicId")
    subnet_id = call.query.get("subnetId")
    where = "list of a VNIC" if vnic_id is not None else "list of a subnet"
    _require(kind, call, subnet_id or _subnet_of(call, vnic_id), "list", where)
    if "ipAddress" in call.query:
        call = replace(call, query={**call.query, "ipAddress": kind.canonical(call.query["ipAddress"])})
    for first, second in (("vnicId", "subnetId"), ("vnicId", "ipAddress")):
        if first in call.query and second in call.query:
            raise invalid(
                f"Conflicting query parameters {{{first} and {second}}} are specified "
                "{Both parameters cannot be specified}"
            )
    if vnic_id is None and subnet_id is None:
        raise invalid("One of the query parameters vnicId, subnetId, vlanId must be given.")
    if (vnic_id is not None and vnic_id not in call.cloud.vnics) or (
        subnet_id is not None and subnet_id not in call.cloud.subnets
    ):
        raise not_found()
    found = filtered(
        call,
        call.cloud.addresses(kind.kind).values(),
        ("vnicId", lambda p: p.vnic_id),
        ("subnetId", lambda p: p.subnet_id),
        ("ipAddress", lambda p: p.address),
        ("lifetime", lambda p: p.lifetime),
        ("ipState", _state),
    )
    return page(call, [_shown(kind, call, p) for p in found], ends_empty=True)


async def _get(kind: _Kind[_A], call: Call) -> Reply:
    record = _found(kind, call, "get")
    return single(record, _shown(kind, call, record))


async def _create(kind: _Kind[_A], call: Call) -> Reply:
    names = {**kind.fields, **kind.origin}
    body = _given(call, *names, "vnicId", "subnetId", "ipAddress", "lifetime")
    vnic_id = typed(body, "vnicId", str)
    subnet_id = typed(body, "subnetId", str)
    _require(kind, call, subnet_id or _subnet_of(call, vnic_id), "create")
    record = await call.cloud.create_address(
        kind.kind,
        vnic_id=vnic_id,
        subnet_id=subnet_id,
        address=typed(body, "ipAddress", str),
        lifetime=cast("Lifetime | None", body.get("lifetime")),
        **fields(body, names),
    )
    return single(record, _shown(kind, call, record))


async def _update(kind: _Kind[_A], call: Call) -> Reply:
    names = {**kind.fields, **_PLACE}
    body = _given(call, *names)
    current = _found(kind, call, "update", *(["move"] if "vnicId" in body else []))
    record = await call.cloud.update_address(kind.kind, current.id, fields(body, names), call.if_match)
    if "vnicId" in body and not call.all_fields:
        # As in real OCI, the response to moving an address to another VNIC has no vnicId, and its ETag differs from
        # that of the next GET.
        return Reply({**_shown(kind, call, record), "vnicId": None}, headers={"etag": new_etag()})
    return single(record, _shown(kind, call, record))


async def _delete(kind: _Kind[_A], call: Call) -> Reply:
    await call.cloud.delete_address(kind.kind, _found(kind, call, "delete").id, call.if_match)
    return Reply(None, 204)


async def _detach(kind: _Kind[_A], call: Call) -> Reply:
    record = await call.cloud.detach_address(kind.kind, _found(kind, call, "detach").id, call.if_match)
    return single(record, _shown(kind, call, record))


def _operations(kind: _Kind[_A], name: str, path: str) -> tuple[Operation, ...]:
    one = f"{path}/{{id}}"
    return (
        Operation(f"List{name}s", "GET", path, partial(_list, kind)),
        Operation(f"Create{name}", "POST", path, partial(_create, kind)),
        Operation(f"Get{name}", "GET", one, partial(_get, kind)),
        Operation(f"Update{name}", "PUT", one, partial(_update, kind)),
        Operation(f"Delete{name}", "DELETE", one, partial(_delete, kind)),
        Operation(f"{name}VnicDetach", "POST", f"{one}/actions/detach", partial(_detach, kind)),
    )


OPERATIONS = (
    *_operations(_PRIVATE_IP, "PrivateIp", "/20160918/privateIps"),
    *_operations(_IPV6, "Ipv6", "/20160918/ipv6"),
)
