# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Wrappers for the OCI API calls on VNICs, subnets, private IPs and public IPs."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from ipaddress import IPv6Network
from typing import Any

from .caller import Caller, none_if_not_found
from .errors import ModuleError, OciError
from .item import Item, is_known
from .records import (
    EPHEMERAL,
    RESERVED,
    DefinedTags,
    Family,
    ListedRouteRule,
    NewPrivateIp,
    OciSubnet,
    PrivateIpRecord,
    PublicIp,
    Reference,
    Vnic,
    family,
)
from .route_rule import described, is_private_ip
from .routing import rules_of

# IPv4 and IPv6 objects differ only in the names of operations, models and SDK methods.
_NAMES: Mapping[Family, tuple[str, str]] = {"IPv4": ("PrivateIp", "private_ip"), "IPv6": ("Ipv6", "ipv6")}
_BLOCKS = {"cidr_block": "ipv4_cidr_blocks", "ipv6_cidr_block": "ipv6_cidr_blocks"}
_RENAMED = {"tags": "freeform_tags"}
# A public IP is UNASSIGNED for a moment while it is deleted, or while it moves from one private IP to another.
_GONE = ("UNASSIGNED", "TERMINATING", "TERMINATED")
_IN_TRANSITION = ("PROVISIONING", "ASSIGNING", "UNASSIGNING", "UNASSIGNED")
# Error codes from regions that do not support reserved private IPs. MissingParameter comes from a region that ignores
# the unknown fields, and then complains that no VNIC was given.
_NOT_UNDERSTOOD = ("InvalidParameter", "MissingParameter")


class NetworkApi(Caller):
    """Client for VNICs, private IPs and public IPs. Every method raises ApiError.

    :param client: the SDK's VirtualNetworkClient
    """

    def vnic(self, vnic_id: str) -> Vnic:
        return _vnic(self._item("GetVnic", "get_vnic", vnic_id))

    def update_vnic(self, vnic: Vnic, changes: Mapping[str, Any]) -> Vnic:
        """Update skip_source_dest_check, tags or nsg_ids. Fails if the VNIC has changed since it was read."""
        details = self._oci.core.models.UpdateVnicDetails(**_renamed(changes))
        return _vnic(self._item("UpdateVnic", "update_vnic", vnic.id, details, if_match=vnic.etag))

    def private_ips(self, subnet_id: str, family: Family = "IPv4") -> list[PrivateIpRecord]:
        """Return all private IPs of a subnet, including the primary ones."""
        return self._private_ips(family, subnet_id=subnet_id)

    def private_ips_at(self, subnet_id: str, address: str) -> list[PrivateIpRecord]:
        """Return a list with the private IP that has this address in the subnet, or an empty list."""
        return self._private_ips(family(address), subnet_id=subnet_id, ip_address=address)

    def private_ips_of_vnic(self, vnic_id: str, family: Family = "IPv4") -> list[PrivateIpRecord]:
        """Return all private IPs of a VNIC, including the primary one."""
        return self._private_ips(family, vnic_id=vnic_id)

    def _private_ips(self, family: Family, **where: str) -> list[PrivateIpRecord]:
        name, method = _NAMES[family]
        found = self._list(f"List{name}s", f"list_{method}s", **where)
        # Skip the fallback Get call for primary private IPs: a subnet has many, and none can be a VIP.
        items = (p if p.get("is_primary") else self._completed(p, f"Get{name}", f"get_{method}") for p in found)
        return [_private_ip(item, family) for item in items]

    def create_private_ip(self, wanted: NewPrivateIp) -> PrivateIpRecord:
        """Create a private IP, on a VNIC or unassigned. Falls back to an ephemeral one if the region cannot reserve."""
        try:
            return self._create_private_ip(wanted)
        except OciError as error:
            # The fallback is safe: if OCI rejected the request for another reason, it rejects the fallback too.
            if wanted.fallback_vnic_id is None or error.code not in _NOT_UNDERSTOOD:
                raise
            return self._create_private_ip(wanted.unreserved())

    def _create_private_ip(self, wanted: NewPrivateIp) -> PrivateIpRecord:
        name, method = _NAMES[wanted.family]
        prefix: dict[str, str] = {}
        if wanted.family == "IPv6":
            # In a subnet with several IPv6 blocks, OCI requires the block to be named. Every block is a /64.
            prefix["ipv6_subnet_cidr"] = str(IPv6Network((wanted.address, 64), strict=False))
        details = getattr(self._oci.core.models, f"Create{name}Details")(
            # Regions without reserved private IPs reject subnet_id and lifetime. With a VNIC, neither is needed.
            subnet_id=wanted.subnet_id if wanted.vnic_id is None else None,
            vnic_id=wanted.vnic_id,
            ip_address=wanted.address,
            lifetime=RESERVED if wanted.lifetime == RESERVED else None,
            display_name=wanted.display_name,
            freeform_tags=dict(wanted.tags) or None,
            defined_tags=dict(wanted.defined_tags) or None,
            **prefix,
        )
        return _private_ip(self._create(f"Create{name}", f"create_{method}", details), wanted.family)

    def update_private_ip(self, private_ip: PrivateIpRecord, changes: Mapping[str, Any]) -> PrivateIpRecord:
        """Change lifetime, display_name or tags, or move the private IP to the VNIC `vnic_id`."""
        name, method = _NAMES[private_ip.family]
        details = getattr(self._oci.core.models, f"Update{name}Details")(**_renamed(changes))
        return _private_ip(self._item(f"Update{name}", f"update_{method}", private_ip.id, details), private_ip.family)

    def delete_private_ip(self, private_ip: PrivateIpRecord) -> None:
        """Unassign and delete a private IP. Succeeds if it is already gone."""
        name, method = _NAMES[private_ip.family]
        if private_ip.vnic_id is not None and private_ip.lifetime == RESERVED:
            # The cloud refuses to delete a reserved private IP that is assigned.
            try:
                self.detach_private_ip(private_ip)
            except OciError as error:
                if error.kind != "absent":
                    raise
                # OCI reportedly returns 404 even for an assigned private IP. Make it ephemeral instead, so that it can
                # be deleted without a detach.
                self.update_private_ip(private_ip, {"lifetime": EPHEMERAL})
        self._delete(
            f"Delete{name}",
            f"delete_{method}",
            private_ip.id,
            lambda key: self._call(f"Get{name}", f"get_{method}", key),
        )

    def detach_private_ip(self, private_ip: PrivateIpRecord) -> None:
        """Unassign a reserved private IP from its VNIC."""
        name, method = _NAMES[private_ip.family]
        try:
            self._call(f"{name}VnicDetach", f"{method}_vnic_detach", private_ip.id)
        except OciError as error:
            # A 404 is harmless if the private IP is unassigned by now, such as by an attempt whose response was lost.
            if error.kind != "absent":
                raise
            if (now := self.private_ip(private_ip.id)) and now.vnic_id:
                error.remedy = f"If the permissions are granted, unassign {now.address} in the console, and run again."
                raise

    def private_ip(self, private_ip_id: str) -> PrivateIpRecord | None:
        """Return the private IP with this OCID, or None if OCI returns 404."""
        kind: Family = "IPv6" if private_ip_id.startswith("ocid1.ipv6.") else "IPv4"
        name, method = _NAMES[kind]
        return none_if_not_found(lambda: _private_ip(self._item(f"Get{name}", f"get_{method}", private_ip_id), kind))

    def subnet(self, subnet_id: str) -> OciSubnet:
        item = self._item("GetSubnet", "get_subnet", subnet_id)
        blocks = [
            block for key in ("cidr_block", "ipv6_cidr_block") for block in item.get(_BLOCKS[key]) or [item.get(key)]
        ]
        # A single-stack subnet has null or a placeholder as the CIDR block of the other address family.
        cidrs = tuple(block for block in blocks if block and "/" in block)
        if not cidrs:
            raise item.missing("cidr_block")
        is_private = bool(item.get("prohibit_public_ip_on_vnic"))
        lists = item.get_or_unknown("security_list_ids")
        name = item.get("display_name") or ""
        vcn_id = item.require("vcn_id")
        compartment_id = item.require("compartment_id")
        return OciSubnet(subnet_id, vcn_id, compartment_id, is_private, cidrs, lists, name, item.get("route_table_id"))

    def routes(self, vcn_id: str, compartment_id: str) -> list[ListedRouteRule]:
        """Return the rules of all route tables that a VCN has in a compartment."""
        found = []
        for listed in self._list("ListRouteTables", "list_route_tables", compartment_id, vcn_id=vcn_id):
            table = self._completed(listed, "GetRouteTable", "get_route_table")
            key = table.require("id")
            name = table.get("display_name") or ""
            rules = rules_of(table)
            # The listing may omit a rule's description, which can hold a cluster's ownership mark. Fetch the table
            # then.
            if (
                any(r.description is None and is_private_ip(str(r.network_entity_id)) for r in rules)
                and table.full_item
            ):
                rules = described(rules, rules_of(table.full_item))
            found += [
                ListedRouteRule(key, name, r.destination, str(r.network_entity_id), r.description or "") for r in rules
            ]
        return found

    def public_ips(self, compartment_id: str) -> list[PublicIp]:
        """Return the reserved public IPs of a compartment."""
        listed = self._list("ListPublicIps", "list_public_ips", "REGION", compartment_id, lifetime=RESERVED)
        existing = (item for item in listed if item.get("lifecycle_state") not in _GONE)
        return [_public_ip(self._completed(item, "GetPublicIp", "get_public_ip")) for item in existing]

    def public_ip_of(self, private_ip_id: str) -> PublicIp | None:
        """Return the public IP that is assigned to a private IP, or None."""
        details = self._oci.core.models.GetPublicIpByPrivateIpIdDetails(private_ip_id=private_ip_id)
        return self._unless_gone("GetPublicIpByPrivateIpId", "get_public_ip_by_private_ip_id", details)

    def create_public_ip(
        self,
        compartment_id: str,
        private_ip_id: str | None,
        display_name: str,
        tags: Mapping[str, str],
        defined_tags: DefinedTags | None = None,
    ) -> PublicIp:
        """Create a reserved public IP and wait until it is assigned. Raises ModuleError if that fails."""
        details = self._oci.core.models.CreatePublicIpDetails(
            compartment_id=compartment_id,
            lifetime=RESERVED,
            private_ip_id=private_ip_id,
            display_name=display_name,
            freeform_tags=dict(tags) or None,
            defined_tags=defined_tags,
        )
        made = _public_ip(self._create("CreatePublicIp", "create_public_ip", details))
        return made if private_ip_id is None else self._assigned(made, private_ip_id)

    def update_public_ip(self, public_ip: PublicIp, changes: Mapping[str, Any]) -> PublicIp:
        """Update display_name, tags or private_ip_id. A private_ip_id of None unassigns the public IP."""
        # The SDK omits None from the request, so send "" to unassign.
        fields = {key: "" if value is None else value for key, value in _renamed(changes).items()}
        details = self._oci.core.models.UpdatePublicIpDetails(**fields)
        changed = _public_ip(self._item("UpdatePublicIp", "update_public_ip", public_ip.id, details))
        return self._assigned(changed, changes["private_ip_id"]) if "private_ip_id" in changes else changed

    def _assigned(self, public_ip: PublicIp, private_ip_id: str | None) -> PublicIp:
        converged = self._retry.poll(
            f"public IP {public_ip} to be assigned to {private_ip_id or 'nothing'}",
            lambda: _public_ip(self._item("GetPublicIp", "get_public_ip", public_ip.id)),
            lambda current: current.lifecycle_state not in _IN_TRANSITION,
        )
        if private_ip_id and (converged.lifecycle_state != "ASSIGNED" or converged.private_ip_id != private_ip_id):
            # An asynchronous assignment that fails gives no error. The final state is the only sign.
            raise ModuleError(
                f"The public IP {public_ip} was not assigned to {private_ip_id}: it is {converged.lifecycle_state} and "
                f"belongs to {converged.private_ip_id or 'nothing'}. Was the private IP deleted, or given another "
                "public IP, at the same time?"
            )
        return converged

    def delete_public_ip(self, public_ip: PublicIp) -> None:
        """Unassign and delete a public IP, and wait until it is gone. Succeeds if it is already gone."""
        self._delete(
            "DeletePublicIp",
            "delete_public_ip",
            public_ip.id,
            lambda key: self._call("GetPublicIp", "get_public_ip", key),
        )
        self._retry.poll(
            f"public IP {public_ip} to be deleted",
            lambda: self._unless_gone("GetPublicIp", "get_public_ip", public_ip.id),
            lambda current: current is None,
        )

    def _unless_gone(self, operation: str, method: str, key: Any) -> PublicIp | None:
        found = none_if_not_found(lambda: self._item(operation, method, key))
        return None if found is None or found.get("lifecycle_state") in _GONE else _public_ip(found)


def in_subnets(
    network: NetworkApi, subnet_ids: Collection[str], families: Iterable[Family], addresses: Collection[str]
) -> list[PrivateIpRecord]:
    """Return the private IPs in the subnets. Any of `addresses` that the listings omit is queried individually."""
    listed = [p for kind in families for subnet_id in subnet_ids for p in network.private_ips(subnet_id, kind)]
    missing = set(addresses) - {p.address for p in listed}
    return [*listed, *(p for a in sorted(missing) for s in subnet_ids for p in network.private_ips_at(s, a))]


def references(network: NetworkApi, private_ips: Sequence[PrivateIpRecord]) -> dict[str, list[Reference]]:
    """Return the route rules and public IPs that point at each private IP, by its OCID. Omits unreferenced IPs."""
    subnets = [network.subnet(subnet_id) for subnet_id in dict.fromkeys(p.subnet_id for p in private_ips)]
    vcns = dict.fromkeys((s.vcn_id, s.compartment_id) for s in subnets)
    found: dict[str, list[Reference]] = {p.id: [] for p in private_ips}
    for route in (route for vcn_id, compartment_id in vcns for route in network.routes(vcn_id, compartment_id)):
        if route.network_entity_id in found:
            found[route.network_entity_id].append(Reference(route.table_id, route.destination, str(route)))
    for private_ip in private_ips:
        if private_ip.family == "IPv4" and (public_ip := network.public_ip_of(private_ip.id)):
            reference = Reference(public_ip.id, public_ip.display_name, f"the public IP {public_ip}")
            found[private_ip.id].append(reference)
    return {private_ip_id: users for private_ip_id, users in found.items() if users}


def _renamed(changes: Mapping[str, Any]) -> dict[str, Any]:
    return {_RENAMED.get(key, key): value for key, value in changes.items()}


def _vnic(item: Item) -> Vnic:
    mac_address = item.get_or_unknown("mac_address")
    group_ids = item.get_or_unknown("nsg_ids")
    has_only_ipv6 = item.get("private_ip") is None and item.get("ipv6_addresses")
    return Vnic(
        id=item.require("id"),
        subnet_id=item.get_or_unknown("subnet_id"),
        display_name=item.get_or_unknown("display_name"),
        skip_source_dest_check=item.get_or_unknown("skip_source_dest_check"),
        compartment_id=item.get_or_unknown("compartment_id"),
        mac_address=mac_address.lower() if is_known(mac_address) else mac_address,
        private_ip=None if has_only_ipv6 else item.get_or_unknown("private_ip"),
        is_primary=item.get_or_unknown("is_primary"),
        tags=item.get_or_unknown("freeform_tags"),
        group_ids=tuple(group_ids) if is_known(group_ids) else group_ids,
        etag=item.etag,
        route_table_id=item.get("route_table_id"),
    )


def _private_ip(item: Item, kind: Family) -> PrivateIpRecord:
    state = item.get("ip_state")
    lifetime = item.get("lifetime")
    # Only a reserved private IP can be unassigned. Regions without reservations send neither ip_state nor lifetime.
    is_unassigned = item.get("vnic_id") is None and (state == "AVAILABLE" or (state is None and lifetime == RESERVED))
    length = item.get("cidr_prefix_length")
    return PrivateIpRecord(
        id=item.require("id"),
        address=item.require("ip_address"),
        subnet_id=item.get_or_unknown("subnet_id"),
        vnic_id=None if is_unassigned else item.get_or_unknown("vnic_id"),
        # IPv6 objects are never primary.
        is_primary=kind == "IPv4" and item.get_or_unknown("is_primary"),
        lifetime=None if state is None and lifetime is None else item.get_or_unknown("lifetime"),
        display_name=item.get_or_unknown("display_name"),
        tags=item.get_or_unknown("freeform_tags"),
        compartment_id=item.get("compartment_id"),
        defined_tags=item.get_or_unknown("defined_tags"),
        prefix_length=length if length and length < (32 if kind == "IPv4" else 128) else None,
        route_table_id=item.get("route_table_id"),
    )


def _public_ip(item: Item) -> PublicIp:
    state = item.get_or_unknown("lifecycle_state")
    # The deprecated field privateIpId has the same value as assignedEntityId.
    holder = item.get("assigned_entity_id") or item.get("private_ip_id") or None
    is_free = is_known(state) and state != "ASSIGNED"
    return PublicIp(
        id=item.require("id"),
        address=item.get_or_unknown("ip_address"),
        private_ip_id=holder if holder or is_free else item.get_or_unknown("assigned_entity_id"),
        lifetime=item.get_or_unknown("lifetime"),
        lifecycle_state=state,
        display_name=item.get_or_unknown("display_name"),
        tags=item.get_or_unknown("freeform_tags"),
        defined_tags=item.get_or_unknown("defined_tags"),
    )
