# SPDX-License-Identifier: GPL-3.0-or-later
"""OCI's Core Services API: VNICs, public IPs, subnets, route tables and instances."""

from __future__ import annotations

from ipaddress import IPv4Network
from typing import Any, cast, get_args

from lab.cloud.call import Call, Operation, Reply, fields, filtered, listed_compartment, page, single, typed
from lab.cloud.errors import invalid, missing, not_found
from lab.cloud.names import COMPARTMENT_ID, COMPARTMENTS
from lab.cloud.records import changed, find
from lab.cloud.security import joined
from lab.cloud.state import (
    VNICS_PER_INSTANCE,
    Action,
    Cloud,
    Instance,
    PublicIp,
    RouteRule,
    RouteTable,
    Subnet,
    Vnic,
)
from lab.topology import REGION

_BASE = "/20160918"
_VCN_NAME = "lab"


def _tags(record: Vnic | PublicIp) -> dict[str, Any]:
    return {"freeformTags": dict(record.freeform_tags), "definedTags": dict(record.defined_tags)}


def _vnic(cloud: Cloud, vnic: Vnic) -> dict[str, Any]:
    primary = {p.id for p in cloud.private_ips.values() if p.vnic_id == vnic.id and p.is_primary}
    return {
        "id": vnic.id,
        "availabilityDomain": vnic.availability_domain,
        "compartmentId": cloud.compartment_of(vnic.subnet_id),
        "displayName": vnic.display_name,
        "hostnameLabel": vnic.hostname_label,
        "isPrimary": vnic.is_primary,
        "lifecycleState": "AVAILABLE",
        "macAddress": vnic.mac.upper(),
        "nsgIds": list(vnic.nsg_ids),
        "privateIp": str(vnic.address),
        "publicIp": next((str(p.address) for p in cloud.public_ips.values() if p.private_ip_id in primary), None),
        "ipv6Addresses": [str(p.address) for p in cloud.ipv6s.values() if p.vnic_id == vnic.id] or None,
        "routeTableId": vnic.route_table_id,
        "skipSourceDestCheck": vnic.skip_source_dest_check,
        "subnetId": vnic.subnet_id,
        "vlanId": None,
        "timeCreated": vnic.time_created,
        "securityAttributes": {},
        **_tags(vnic),
    }


def _public_ip(record: PublicIp, state: str | None = None) -> dict[str, Any]:
    return {
        "id": record.id,
        "availabilityDomain": None,
        "compartmentId": record.compartment_id,
        "ipAddress": str(record.address),
        "lifetime": record.lifetime,
        "scope": "REGION" if record.lifetime == "RESERVED" else "AVAILABILITY_DOMAIN",
        "lifecycleState": state or ("ASSIGNED" if record.private_ip_id else "AVAILABLE"),
        "assignedEntityId": record.private_ip_id,
        "assignedEntityType": "PRIVATE_IP" if record.private_ip_id else None,
        "privateIpId": record.private_ip_id,
        "publicIpPoolId": None,
        "displayName": record.display_name,
        "timeCreated": record.time_created,
        **_tags(record),
    }


def _subnet(cloud: Cloud, subnet: Subnet) -> dict[str, Any]:
    return {
        "id": subnet.id,
        "availabilityDomain": None,
        "cidrBlock": str(subnet.cidr),
        "ipv4CidrBlocks": [str(n) for n in (subnet.cidr, *subnet.further_cidrs)],
        "ipv6CidrBlock": str(subnet.ipv6[0]) if subnet.ipv6 else None,
        "ipv6CidrBlocks": [str(n) for n in subnet.ipv6],
        "ipv6VirtualRouterIp": "fe80::1" if subnet.ipv6 else None,
        "compartmentId": subnet.compartment_id,
        "dhcpOptionsId": None,
        "displayName": subnet.name,
        "dnsLabel": subnet.name.replace("-", ""),
        "lifecycleState": "AVAILABLE",
        "prohibitInternetIngress": subnet.prohibits_public_ips,
        "prohibitPublicIpOnVnic": subnet.prohibits_public_ips,
        "routeTableId": subnet.route_table_id,
        "securityListIds": list(subnet.security_list_ids),
        "subnetDomainName": f"{subnet.name.replace('-', '')}.{_VCN_NAME}.oraclevcn.com",
        "timeCreated": subnet.time_created,
        "vcnId": cloud.vcn_id,
        "virtualRouterIp": str(subnet.gateway),
        "virtualRouterMac": None,
        "freeformTags": {},
        "definedTags": {},
    }


def _vcn(cloud: Cloud) -> dict[str, Any]:
    cidrs = [str(c) for c in cloud.topology.cidrs]
    return {
        "id": cloud.vcn_id,
        "cidrBlock": cidrs[0],
        "cidrBlocks": cidrs,
        "ipv6CidrBlocks": sorted({str(n.supernet(new_prefix=56)) for s in cloud.subnets.values() for n in s.ipv6}),
        "compartmentId": COMPARTMENT_ID,
        "defaultDhcpOptionsId": None,
        "defaultRouteTableId": None,
        "defaultSecurityListId": None,
        "displayName": cloud.topology.name,
        "dnsLabel": _VCN_NAME,
        "lifecycleState": "AVAILABLE",
        "timeCreated": cloud.time_created,
        "vcnDomainName": f"{_VCN_NAME}.oraclevcn.com",
        "freeformTags": {},
        "definedTags": {},
        **cloud.given.get(cloud.vcn_id, {}),
    }


def _compartment_of(cloud: Cloud, table: RouteTable) -> str:
    return next((s.compartment_id for s in cloud.subnets.values() if s.route_table_id == table.id), COMPARTMENT_ID)


def _route_table(cloud: Cloud, table: RouteTable) -> dict[str, Any]:
    return {
        "id": table.id,
        "compartmentId": _compartment_of(cloud, table),
        "displayName": table.subnet,
        "lifecycleState": "AVAILABLE",
        "routeRules": [
            {
                "cidrBlock": None,
                "destination": str(r.destination),
                "destinationType": "CIDR_BLOCK",
                "networkEntityId": r.network_entity_id,
                "description": r.description,
                "routeType": "STATIC",
            }
            for r in table.rules
        ],
        "timeCreated": table.time_created,
        "vcnId": cloud.vcn_id,
        "freeformTags": {},
        "definedTags": {},
    }


def _instance(cloud: Cloud, instance: Instance) -> dict[str, Any]:
    return {
        "id": instance.id,
        "availabilityDomain": instance.availability_domain,
        "compartmentId": instance.compartment_id,
        "displayName": instance.name,
        "faultDomain": instance.fault_domain,
        "imageId": None,
        "launchMode": "PARAVIRTUALIZED",
        "lifecycleState": instance.lifecycle_state,
        "metadata": {},
        "extendedMetadata": {},
        "securityAttributes": {},
        "systemTags": {},
        "region": REGION,
        "shape": "VM.Standard.E4.Flex",
        "shapeConfig": {"ocpus": 8.0, "memoryInGBs": 2.0, "maxVnicAttachments": VNICS_PER_INSTANCE},
        "timeCreated": instance.time_created,
        "freeformTags": {},
        "definedTags": dict(instance.defined_tags),
        **cloud.given.get(instance.id, {}),
    }


# ---- VNICs ----


async def get_vnic(call: Call) -> Reply:
    vnic = find(call.cloud.vnics, call.path["id"])
    call.require(call.cloud.compartment_of(vnic.subnet_id), "VNIC_READ")
    return single(vnic, _vnic(call.cloud, vnic))


_COMMON_FIELDS: dict[str, tuple[str, type]] = {
    "displayName": ("display_name", str),
    "hostnameLabel": ("hostname_label", str),
    "freeformTags": ("freeform_tags", dict),
    "definedTags": ("defined_tags", dict),
}


async def update_vnic(call: Call) -> Reply:
    vnic = find(call.cloud.vnics, call.path["id"])
    call.require(call.cloud.compartment_of(vnic.subnet_id), "VNIC_UPDATE")
    names = {
        **_COMMON_FIELDS,
        "skipSourceDestCheck": ("skip_source_dest_check", bool),
        "nsgIds": ("nsg_ids", list),
    }
    changes = fields(call.body(*names), names)
    if "nsg_ids" in changes:
        if vnic.nsg_ids.keys() ^ set(changes["nsg_ids"]):
            call.require(
                COMPARTMENT_ID, "NETWORK_SECURITY_GROUP_UPDATE_MEMBERS", "VNIC_ASSOCIATE_NETWORK_SECURITY_GROUP"
            )
        changes["nsg_ids"] = joined(vnic.nsg_ids, changes["nsg_ids"], call.cloud.network_security_groups)
    vnic = await call.cloud.update_vnic(vnic.id, changes, call.if_match)
    return single(vnic, _vnic(call.cloud, vnic))


# ---- public IPs: reserved ones, assigned to private IPs ----


async def list_public_ips(call: Call) -> Reply:
    scope = call.needed("scope")
    if scope not in ("REGION", "AVAILABILITY_DOMAIN"):
        raise invalid("The query parameter scope must be REGION or AVAILABILITY_DOMAIN.")
    here = listed_compartment(call, "PUBLIC_IP_READ")
    regional = call.cloud.public_ips.values() if scope == "REGION" else ()
    reserved = [p for p in regional if p.compartment_id == here and p.lifetime == "RESERVED"]
    found = filtered(call, reserved, ("lifetime", lambda _: "RESERVED"))
    return page(call, [_public_ip(p) for p in found])


async def get_public_ip(call: Call) -> Reply:
    call.require(COMPARTMENT_ID, "PUBLIC_IP_READ")
    record = find(call.cloud.public_ips, call.path["id"])
    return single(record, _public_ip(record))


async def get_public_ip_by_private_ip_id(call: Call) -> Reply:
    call.require(COMPARTMENT_ID, "PUBLIC_IP_READ")
    wanted = typed(call.body("privateIpId"), "privateIpId", str)
    if not wanted:
        raise missing("The attribute privateIpId is missing.")
    for record in call.cloud.public_ips.values():
        if record.private_ip_id == wanted:
            return single(record, _public_ip(record))
    raise not_found()


_PUBLIC_IP_FIELDS = {k: v for k, v in _COMMON_FIELDS.items() if k != "hostnameLabel"}


async def create_public_ip(call: Call) -> Reply:
    call.require(COMPARTMENT_ID, "PUBLIC_IP_CREATE", "PUBLIC_IP_ASSIGN_PRIVATE_IP", "PRIVATE_IP_ASSIGN_PUBLIC_IP")
    body = call.body(*_PUBLIC_IP_FIELDS, "compartmentId", "lifetime", "privateIpId")
    if body.get("compartmentId") not in COMPARTMENTS:
        raise not_found()
    if typed(body, "lifetime", str) != "RESERVED":
        raise invalid("The attribute lifetime must be RESERVED: the lab has no ephemeral public IPs.")
    record = await call.cloud.create_public_ip(
        typed(body, "privateIpId", str) or None, compartment_id=body["compartmentId"], **fields(body, _PUBLIC_IP_FIELDS)
    )
    return single(record, _public_ip(record, "ASSIGNING" if record.private_ip_id else None))


async def update_public_ip(call: Call) -> Reply:
    call.require(
        COMPARTMENT_ID,
        "PUBLIC_IP_UPDATE",
        "PRIVATE_IP_ASSIGN_PUBLIC_IP",
        "PUBLIC_IP_ASSIGN_PRIVATE_IP",
        "PRIVATE_IP_UNASSIGN_PUBLIC_IP",
        "PUBLIC_IP_UNASSIGN_PRIVATE_IP",
    )
    names = {**_PUBLIC_IP_FIELDS, "privateIpId": ("private_ip_id", str)}
    changes = fields(call.body(*names), names)
    transition = None
    if "private_ip_id" in changes:
        changes["private_ip_id"] = changes["private_ip_id"] or None
        # The public IP is already in its final state, but the response shows a transitional one, to expose clients that
        # do not poll.
        transition = "ASSIGNING" if changes["private_ip_id"] else "UNASSIGNING"
    record = await call.cloud.update_public_ip(call.path["id"], changes, call.if_match)
    return single(record, _public_ip(record, transition))


async def delete_public_ip(call: Call) -> Reply:
    call.require(COMPARTMENT_ID, "PUBLIC_IP_DELETE", "PUBLIC_IP_UNASSIGN_PRIVATE_IP", "PRIVATE_IP_UNASSIGN_PUBLIC_IP")
    await call.cloud.delete_public_ip(call.path["id"], call.if_match)
    return Reply(None, 204)


# ---- subnets, VCN, route tables ----


async def get_subnet(call: Call) -> Reply:
    subnet = find(call.cloud.subnets, call.path["id"])
    call.require(subnet.compartment_id, "SUBNET_READ")
    return single(subnet, _subnet(call.cloud, subnet))


async def list_subnets(call: Call) -> Reply:
    call.require(call.needed("compartmentId"), "SUBNET_READ")
    found = filtered(
        call,
        call.cloud.subnets.values(),
        ("compartmentId", lambda s: s.compartment_id),
        ("vcnId", lambda _: call.cloud.vcn_id),
        ("displayName", lambda s: s.name),
    )
    return page(call, [_subnet(call.cloud, s) for s in found])


async def get_vcn(call: Call) -> Reply:
    call.require(COMPARTMENT_ID, "VCN_READ")
    if call.path["id"] != call.cloud.vcn_id:
        raise not_found()
    return Reply(_vcn(call.cloud), headers={"etag": call.cloud.vcn_etag})


async def list_vcns(call: Call) -> Reply:
    here = listed_compartment(call, "VCN_READ") == COMPARTMENT_ID
    found = filtered(
        call, [call.cloud] if here and call.cloud.vcn_id else (), ("displayName", lambda c: c.topology.name)
    )
    return page(call, [_vcn(c) for c in found])


async def get_route_table(call: Call) -> Reply:
    table = find(call.cloud.route_tables, call.path["id"])
    call.require(_compartment_of(call.cloud, table), "ROUTE_TABLE_READ")
    return single(table, _route_table(call.cloud, table))


async def list_route_tables(call: Call) -> Reply:
    call.require(call.needed("compartmentId"), "ROUTE_TABLE_READ")
    found = filtered(
        call,
        call.cloud.route_tables.values(),
        ("compartmentId", lambda t: _compartment_of(call.cloud, t)),
        ("vcnId", lambda _: call.cloud.vcn_id),
        ("displayName", lambda t: t.subnet),
    )
    return page(call, [_route_table(call.cloud, t) for t in found])


async def update_route_table(call: Call) -> Reply:
    call.require(COMPARTMENT_ID, "ROUTE_TABLE_UPDATE", "PRIVATE_IP_ROUTE_TABLE_ATTACH", "PRIVATE_IP_ROUTE_TABLE_DETACH")
    rules = typed(call.body("routeRules"), "routeRules", list)
    if rules is None:
        raise invalid("The attribute routeRules is missing.")
    table = await call.cloud.update_route_table(call.path["id"], [route_rule(r) for r in rules], call.if_match)
    return single(table, _route_table(call.cloud, table))


def route_rule(data: Any) -> RouteRule:
    if not isinstance(data, dict):
        raise invalid("A route rule must be an object.")
    if data.get("destinationType") not in (None, "CIDR_BLOCK"):
        raise invalid("The attribute destinationType must be CIDR_BLOCK.")
    target = typed(data, "networkEntityId", str)
    destination = typed(data, "destination", str)
    if not target or not destination:
        raise invalid("A route rule needs networkEntityId and destination.")
    try:
        return RouteRule(IPv4Network(destination), target, typed(data, "description", str))
    except ValueError as error:
        raise invalid(f"{destination!r} is not an IPv4 CIDR block.") from error


# ---- instances ----


async def get_instance(call: Call) -> Reply:
    instance = find(call.cloud.instances, call.path["id"])
    call.require(instance.compartment_id, "INSTANCE_READ")
    return single(instance, _instance(call.cloud, instance))


async def list_instances(call: Call) -> Reply:
    here = listed_compartment(call, "INSTANCE_READ")
    found = filtered(
        call,
        (i for i in call.cloud.instances.values() if i.compartment_id == here),
        ("displayName", lambda i: i.name),
        ("lifecycleState", lambda i: i.lifecycle_state),
        ("availabilityDomain", lambda i: i.availability_domain),
    )
    return page(call, [_instance(call.cloud, i) for i in found])


async def instance_action(call: Call) -> Reply:
    target = find(call.cloud.instances, call.path["id"])
    # Oracle lists this permission among those for which a policy cannot test the target's tags.
    call.require(target.compartment_id, "INSTANCE_POWER_ACTIONS")
    action = call.needed("action").upper()
    if action not in get_args(Action):
        raise invalid(f"The query parameter action must be one of {', '.join(get_args(Action))}.")
    instance = await call.cloud.instance_action(call.path["id"], cast("Action", action), call.if_match)
    return single(instance, _instance(call.cloud, instance))


async def change_instance_compartment(call: Call) -> Reply:
    """Move an instance with its VNIC attachments. Its VNICs stay in their subnets' compartments."""
    instance = find(call.cloud.instances, call.path["id"], call.if_match)
    target = typed(call.body("compartmentId"), "compartmentId", str)
    if target not in COMPARTMENTS:
        raise not_found()
    for compartment_id in (instance.compartment_id, target):
        call.require(compartment_id, "INSTANCE_MOVE")
    call.cloud.instances[instance.id] = changed(instance, compartment_id=target)
    return Reply(None, 202)


OPERATIONS = (
    Operation("GetVnic", "GET", f"{_BASE}/vnics/{{id}}", get_vnic),
    Operation("UpdateVnic", "PUT", f"{_BASE}/vnics/{{id}}", update_vnic),
    Operation("ListPublicIps", "GET", f"{_BASE}/publicIps", list_public_ips),
    Operation("CreatePublicIp", "POST", f"{_BASE}/publicIps", create_public_ip),
    Operation(
        "GetPublicIpByPrivateIpId",
        "POST",
        f"{_BASE}/publicIps/actions/getByPrivateIpId",
        get_public_ip_by_private_ip_id,
    ),
    Operation("GetPublicIp", "GET", f"{_BASE}/publicIps/{{id}}", get_public_ip),
    Operation("UpdatePublicIp", "PUT", f"{_BASE}/publicIps/{{id}}", update_public_ip),
    Operation("DeletePublicIp", "DELETE", f"{_BASE}/publicIps/{{id}}", delete_public_ip),
    Operation("ListSubnets", "GET", f"{_BASE}/subnets", list_subnets),
    Operation("GetSubnet", "GET", f"{_BASE}/subnets/{{id}}", get_subnet),
    Operation("ListVcns", "GET", f"{_BASE}/vcns", list_vcns),
    Operation("GetVcn", "GET", f"{_BASE}/vcns/{{id}}", get_vcn),
    Operation("ListRouteTables", "GET", f"{_BASE}/routeTables", list_route_tables),
    Operation("GetRouteTable", "GET", f"{_BASE}/routeTables/{{id}}", get_route_table),
    Operation("UpdateRouteTable", "PUT", f"{_BASE}/routeTables/{{id}}", update_route_table),
    Operation("ListInstances", "GET", f"{_BASE}/instances", list_instances),
    Operation("GetInstance", "GET", f"{_BASE}/instances/{{id}}", get_instance),
    Operation("InstanceAction", "POST", f"{_BASE}/instances/{{id}}", instance_action),
    Operation(
        "ChangeInstanceCompartment",
        "POST",
        f"{_BASE}/instances/{{id}}/actions/changeCompartment",
        change_instance_compartment,
    ),
)
