# SPDX-License-Identifier: GPL-3.0-or-later
"""The calls with which Terraform builds a network and instances in an empty tenancy, and removes them.

The lab has one VCN with one internet gateway, and derives each OCID from the name, which therefore has to be unique.
"""

from __future__ import annotations

import re
from collections.abc import Awaitable, Callable
from dataclasses import replace
from ipaddress import IPv4Network
from typing import Any, NamedTuple

from lab.cloud import iaas, nsg
from lab.cloud.call import Call, Operation, Reply, page, typed
from lab.cloud.errors import ApiError, invalid, missing, not_found
from lab.cloud.names import AVAILABILITY_DOMAINS, COMPARTMENT_ID, TENANCY_ID, availability_domain
from lab.cloud.records import changed, find, now
from lab.cloud.security import SecurityList, SecurityRule
from lab.cloud.state import Cloud, Instance
from lab.cloud.state.building import refuse_in_use
from lab.topology import ocid

_BASE = "/20160918"
# The fault domain of every instance that is launched without one. Real OCI may put all such instances into the same
# fault domain, so the lab emulates that worst case.
_CHOSEN_FAULT_DOMAIN = "FAULT-DOMAIN-2"
# A change of these attributes restarts a running instance.
_HARDWARE = ("shape", "shapeConfig", "faultDomain")
_SETTINGS = ("instanceOptions", "displayName", "metadata", "extendedMetadata", "freeformTags", "definedTags")
_RULES = {"ingressSecurityRules": "INGRESS", "egressSecurityRules": "EGRESS"}
Body = dict[str, Any]


def _network(cloud: Cloud, cidr: str) -> IPv4Network:
    try:
        network = IPv4Network(cidr)
    except ValueError as error:
        raise invalid(f"{cidr!r} is not an IPv4 CIDR block.") from error
    if not any(map(network.subnet_of, cloud.topology.cidrs)):
        raise invalid(f"The lab's topology has room only in {', '.join(map(str, cloud.topology.cidrs))}.")
    return network


async def _add_vcn(call: Call, key: str, body: Body) -> None:
    if call.cloud.vcn_id:
        raise ApiError(400, "LimitExceeded", "The lab has a VCN already. `lab up --topology empty` has none.")
    for cidr in body["cidrBlocks"]:
        _network(call.cloud, cidr)
    call.cloud.vcn_id = key


async def _delete_vcn(cloud: Cloud, key: str) -> None:
    refuse_in_use(key, [*(other for other in cloud.given if other != key), *cloud.network_security_groups])
    cloud.vcn_id = ""


async def _add_gateway(call: Call, key: str, _: Body) -> None:
    if call.cloud.gateway_id:
        raise ApiError(400, "LimitExceeded", "A VCN can have one internet gateway.")
    call.cloud.gateway_id = key


async def _get_gateway(call: Call) -> Reply:
    call.require(COMPARTMENT_ID, "INTERNET_GATEWAY_READ")
    if (key := call.path["id"]) != call.cloud.gateway_id:
        raise not_found()
    return Reply({"id": key, "lifecycleState": "AVAILABLE", **call.cloud.given[key]})


async def _delete_gateway(cloud: Cloud, key: str) -> None:
    refuse_in_use(key, [t.id for t in cloud.route_tables.values() for r in t.rules if r.network_entity_id == key])
    cloud.gateway_id = ""


async def _add_route_table(call: Call, key: str, body: Body) -> None:
    rules = [iaas.route_rule(rule) for rule in body.get("routeRules", ())]
    call.cloud.add_route_table(key, body["displayName"])
    await call.cloud.update_route_table(key, rules)


def _list_rules(call: Call, body: Body, old: tuple[SecurityRule, ...] = ()) -> tuple[SecurityRule, ...]:
    """Return a security list's rules after an update.

    If the body omits ingress or egress, those `old` rules are kept.
    """
    rules = [rule for rule in old if rule.direction not in {_RULES.get(key) for key in body}]
    for key, direction in _RULES.items():
        rules += [nsg.parse_list_rule(call, rule, direction) for rule in typed(body, key, list) or ()]
    return tuple(rules)


async def _add_security_list(call: Call, key: str, body: Body) -> None:
    await call.cloud.put_security_list(SecurityList(key, body["displayName"], _list_rules(call, body), now()))


async def _update_security_list(call: Call) -> Reply:
    call.require(COMPARTMENT_ID, "SECURITY_LIST_UPDATE")
    cloud = call.cloud
    old = find(call.cloud.security_lists, call.path["id"], call.if_match)
    body = call.body(*_RULES, "displayName", "freeformTags", "definedTags")
    await cloud.put_security_list(changed(old, rules=_list_rules(call, body, old.rules)))
    if body.keys() - _RULES.keys():
        cloud.given[old.id] = {"displayName": old.subnet, **cloud.given.get(old.id, {}), **body}
    return await nsg.get_security_list(call)


async def _update_subnet(call: Call) -> Reply:
    call.require(COMPARTMENT_ID, "SUBNET_UPDATE", "SECURITY_LIST_ATTACH", "SECURITY_LIST_DETACH")
    subnet = find(call.cloud.subnets, call.path["id"], call.if_match)
    await call.cloud.set_security_lists(subnet, typed(call.body("securityListIds"), "securityListIds", list) or ())
    return await iaas.get_subnet(call)


async def _add_subnet(call: Call, _: str, body: Body) -> None:
    cidr = _network(call.cloud, body["cidrBlock"])
    is_private = body.get("prohibitPublicIpOnVnic", False)
    await call.cloud.add_subnet(
        body["displayName"], cidr, body["routeTableId"], body["securityListIds"], private=is_private
    )


def _image_for(shape: str) -> str:
    return ocid("image", "aarch64" if re.search(r"\.A\d\.", shape) else "x86_64")


def _check_shape(instance: Body) -> None:
    shape = instance["shape"]
    image = instance["sourceDetails"]["imageId"]
    if image != _image_for(shape):
        raise invalid(f"Shape {shape} is not valid for image {image}.")


async def _launch(call: Call, key: str, body: Body) -> None:
    call.require(COMPARTMENT_ID, "INSTANCE_IMAGE_READ", "VNIC_CREATE", "VNIC_ATTACH", "SUBNET_ATTACH")
    call.require(TENANCY_ID, "APP_CATALOG_LISTING_READ")
    known = ("subnetId", "privateIp", "assignPublicIp", "assignPrivateDnsRecord", "assignIpv6Ip", "skipSourceDestCheck")
    # Terraform's OCI provider sends empty lists and maps for attributes that the configuration does not set.
    vnic = call.known({k: v for k, v in body.pop("createVnicDetails").items() if v not in ([], {}, "")}, *known)
    if body["availabilityDomain"] not in map(availability_domain, AVAILABILITY_DOMAINS):
        raise not_found()
    _check_shape(body)
    if call.cloud.refuses_legacy_imds and not body.get("instanceOptions", {}).get("areLegacyImdsEndpointsDisabled"):
        raise invalid("Invalid instanceOptions.areLegacyImdsEndpointsDisabled: false, by the limit imds-disable-v1.")
    fault_domain = body.get("faultDomain", _CHOSEN_FAULT_DOMAIN)
    instance = Instance(key, body["displayName"], body["availabilityDomain"], "PROVISIONING", now(), fault_domain)
    instance = replace(instance, ssh_keys=body.get("metadata", {}).get("ssh_authorized_keys", ""))
    await call.cloud.launch(instance, vnic["subnetId"], vnic.get("privateIp"), public=vnic.get("assignPublicIp", True))


async def _update_instance(call: Call) -> Reply:
    call.require(COMPARTMENT_ID, "INSTANCE_UPDATE")
    cloud = call.cloud
    old = find(call.cloud.instances, call.path["id"], call.if_match)
    if old.id not in cloud.given:
        raise invalid("The lab updates only instances that a client has launched.")
    body = call.body(*_HARDWARE, *_SETTINGS)
    before = {"faultDomain": old.fault_domain, **cloud.given[old.id]}
    after = {**before, **body}
    _check_shape(after)
    cloud.given[old.id] = after
    cloud.instances[old.id] = changed(old, fault_domain=after["faultDomain"])
    if old.lifecycle_state == "RUNNING" and any(before.get(key) != after.get(key) for key in _HARDWARE):
        await cloud.instance_action(old.id, "SOFTRESET")
    reply = await iaas.get_instance(call)
    # Terraform's OCI provider crashes without the header opc-work-request-id. Given a real ID, it would query Oracle's
    # real endpoint, ignoring CLIENT_HOST_OVERRIDES. The value "," is an empty list of IDs, with which it polls the
    # instance instead.
    return replace(reply, headers={**reply.headers, "opc-work-request-id": ","})


async def _list_images(call: Call) -> Reply:
    """List a single OS image, matching the shape's CPU architecture.

    The image has no effect: instances always run the OS release given to `lab up`.
    """
    call.require(COMPARTMENT_ID, "INSTANCE_IMAGE_INSPECT")
    image = _image_for(call.query.get("shape", ""))
    return page(call, [{"id": image, "displayName": "lab", "lifecycleState": "AVAILABLE"}])


async def _list_boot_volumes(call: Call) -> Reply:
    call.require(COMPARTMENT_ID, "VOLUME_ATTACHMENT_INSPECT")
    return page(call, [])


class _Kind(NamedTuple):
    """A resource type that Terraform creates and deletes.

    name: the prefix of its permissions.
    keys: the supported attributes, besides the name, the compartment and the VCN.
    to_delete: the permissions on other resource types that a deletion needs.
    """

    name: str
    path: str
    keys: tuple[str, ...]
    add: Callable[[Call, str, Body], Awaitable[None]]
    get: Callable[[Call], Awaitable[Reply]]
    remove: Callable[[Cloud, str], Awaitable[None]]
    to_delete: tuple[str, ...] = ()

    @property
    def title(self) -> str:
        return self.name.title().replace("_", "")

    async def create(self, call: Call) -> Reply:
        call.require(COMPARTMENT_ID, f"{self.name}_CREATE")
        cloud = call.cloud
        body = call.body("compartmentId", "vcnId", "displayName", *self.keys)
        if body.get("compartmentId") != COMPARTMENT_ID or body.get("vcnId", cloud.vcn_id) != cloud.vcn_id:
            raise not_found()
        key = ocid(self.title.lower(), body.get("displayName", ""))
        if key in {*cloud.given, *cloud.subnets, *cloud.route_tables, *cloud.security_lists}:
            raise invalid("In the lab, the displayName has to be unique.")
        try:
            await self.add(call, key, body)
        except KeyError as error:
            raise missing(f"The attribute {error} is missing.") from error
        cloud.given[key] = body
        return await self.get(replace(call, path={"id": key}))

    async def delete(self, call: Call) -> Reply:
        call.require(COMPARTMENT_ID, f"{self.name}_DELETE", *self.to_delete)
        key = call.path["id"]
        if key not in call.cloud.given or not key.startswith(f"ocid1.{self.title.lower()}."):
            raise not_found()
        await self.remove(call.cloud, key)
        del call.cloud.given[key]
        return Reply(None, 204)


_OF_SUBNET = ("cidrBlock", "routeTableId", "securityListIds", "prohibitPublicIpOnVnic")
_OF_INSTANCE = (
    "availabilityDomain",
    "faultDomain",
    "shape",
    "shapeConfig",
    "metadata",
    "sourceDetails",
    "createVnicDetails",
    "instanceOptions",
)
_TO_TERMINATE = ("VNIC_DELETE", "SUBNET_DETACH", "VOLUME_ATTACHMENT_DELETE", "VOLUME_WRITE", "INSTANCE_DETACH_VOLUME")
_KINDS = (
    _Kind("VCN", "vcns", ("cidrBlocks",), _add_vcn, iaas.get_vcn, _delete_vcn),
    _Kind("INTERNET_GATEWAY", "internetGateways", ("isEnabled",), _add_gateway, _get_gateway, _delete_gateway),
    _Kind(
        "ROUTE_TABLE", "routeTables", ("routeRules",), _add_route_table, iaas.get_route_table, Cloud.delete_route_table
    ),
    _Kind(
        "SECURITY_LIST",
        "securityLists",
        (*_RULES,),
        _add_security_list,
        nsg.get_security_list,
        Cloud.delete_security_list,
    ),
    _Kind("SUBNET", "subnets", _OF_SUBNET, _add_subnet, iaas.get_subnet, Cloud.delete_subnet),
    _Kind("INSTANCE", "instances", _OF_INSTANCE, _launch, iaas.get_instance, Cloud.delete_instance, _TO_TERMINATE),
)

OPERATIONS = (
    *(Operation(f"Create{kind.title}", "POST", f"{_BASE}/{kind.path}", kind.create) for kind in _KINDS),
    *(Operation(f"Delete{kind.title}", "DELETE", f"{_BASE}/{kind.path}/{{id}}", kind.delete) for kind in _KINDS),
    Operation("GetInternetGateway", "GET", f"{_BASE}/internetGateways/{{id}}", _get_gateway),
    Operation("UpdateSecurityList", "PUT", f"{_BASE}/securityLists/{{id}}", _update_security_list),
    Operation("UpdateSubnet", "PUT", f"{_BASE}/subnets/{{id}}", _update_subnet),
    Operation("UpdateInstance", "PUT", f"{_BASE}/instances/{{id}}", _update_instance),
    Operation("ListImages", "GET", f"{_BASE}/images", _list_images),
    Operation("ListBootVolumeAttachments", "GET", f"{_BASE}/bootVolumeAttachments", _list_boot_volumes),
)
