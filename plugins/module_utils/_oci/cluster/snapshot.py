# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""A snapshot of a cluster's objects in an OCI tenancy. Each part is fetched on first use and then cached."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from dataclasses import replace
from functools import cache, cached_property, partial
from ipaddress import ip_address, ip_network

from ..._cloud import migrations
from ..._cloud.cluster import ClusterSpec, VipSpec
from ..._cloud.ownership import Mark
from ..caller import none_if_not_found
from ..dynamic_group import DynamicGroup, instances_of
from ..errors import PlanError
from ..iam_object import Store
from ..item import is_known
from ..marks import mark_of
from ..name_clashes import GROUP_DESCRIPTION, POLICY_DESCRIPTION, is_own
from ..policy import IamPolicy
from ..private_ip import PrivateIpRequest, is_deleted, is_used_by_others, unlisted
from ..records import ListedRouteRule, OciSubnet, PrivateIpRecord, Vnic, family
from ..security import VcnGroup
from ..session import OciSession

# A VIP's location: (subnet OCID, address).
SubnetAddress = tuple[str, str]


class TenancySnapshot:
    """Lazy, cached reads of a cluster's objects in OCI. Every read raises ModuleError on failure.

    A 404 is tolerated for objects that the inventory does not need, as the controller may lack permission to read them.
    """

    def __init__(self, cloud: OciSession, cluster: ClusterSpec, earlier: TenancySnapshot | None = None) -> None:
        self.cloud = cloud
        self.cluster = cluster
        self.settings = cluster.settings
        identity = cloud.identity
        self.has_iam: bool = self.settings.get("iam", True)
        domain = self.settings["domain"] if self.has_iam else None
        # Reuse the earlier survey's IAM stores: after a write they call the home region, where changes appear first.
        self.groups: Store[DynamicGroup] = (
            earlier.groups if earlier else identity.dynamic_groups(self.settings["tenancy_id"], domain or None)
        )
        self.policies: Callable[[str], Store[IamPolicy]] = earlier.policies if earlier else cache(identity.policies)
        self.subnet: Callable[[str], OciSubnet] = earlier.subnet if earlier else cache(cloud.network.subnet)
        # Instances outside the inventory that this survey or an earlier one could not read.
        self.unread: set[str] = earlier.unread if earlier else set()
        self.policies_in = cache(lambda compartment_id: self.policies(compartment_id).all() if self.has_iam else [])

    def refreshed(self) -> TenancySnapshot:
        """Return a new survey that fetches again everything that a run can change."""
        return TenancySnapshot(self.cloud, self.cluster, self)

    def has_mark(self, mark: Mark | None) -> bool:
        """Return whether an ownership mark names this cluster."""
        return mark is not None and mark.cluster == self.cluster.name

    def is_own(self, found: DynamicGroup | IamPolicy) -> bool:
        """Return whether the cluster created a dynamic group or policy, and nobody has edited it since."""
        description = POLICY_DESCRIPTION if isinstance(found, IamPolicy) else GROUP_DESCRIPTION
        return is_own(found.fields, description.format(cluster=self.cluster.name))

    @cached_property
    def group(self) -> DynamicGroup | None:
        """The dynamic group with the configured name, if any. OCI cannot rename a group, so the name is enough."""
        return self.groups.find(self.settings["dynamic_group"]) if self.has_iam else None

    @property
    def group_instances(self) -> list[str]:
        """The IDs of the instances in the dynamic group; empty unless the cluster created the group."""
        return instances_of(self.group.matching_rule) if self.group and self.is_own(self.group) else []

    def compartment_of(self, instance_id: str) -> str:
        """Return the compartment of a current or former node."""
        return self.cluster.compartments.get(instance_id) or str(self.settings["compartment_id"])

    @cached_property
    def node_compartments(self) -> list[str]:
        """The compartments of the current nodes. If `oci_compartment_id` names none of them, it stands for all."""
        own = self.settings["compartment_id"]
        found = [*map(self.compartment_of, self.settings["instance_ids"])]
        return list(dict.fromkeys([own, *found])) if own in found else [own]

    @cached_property
    def former_compartments(self) -> list[str]:
        """The compartments that the nodes have left. An instance moves without the objects that a run has made."""
        groups = (group.compartment_id for group in self.security_groups if self.has_mark(group.mark))
        current = {*self.node_compartments, *map(self.compartment_of, self.settings["instance_ids"])}
        return sorted({*self.cluster.stored_compartments, *filter(None, groups)} - current)

    @cached_property
    def instances(self) -> dict[str, str]:
        """The instance ID of each VNIC of the current and former nodes, by VNIC ID."""
        found = {interface.id: node.instance_id for node in self.cluster.nodes for interface in node.interfaces}
        known = {*self.group_instances, *(key for key in self.cluster.former if key.startswith("ocid1.instance."))}
        for instance_id in sorted(known - {*found.values(), *self.settings["instance_ids"]}):
            read = partial(self.cloud.compute.vnic_attachments, self.compartment_of(instance_id), instance_id)
            if (attachments := none_if_not_found(read)) is None:
                self.unread.add(instance_id)
            found.update({each.vnic_id: instance_id for each in attachments or () if each.vnic_id})
        return found

    @cached_property
    def vnics(self) -> dict[str, Vnic]:
        """The VNICs of the current and former nodes that still exist, by OCID."""
        found = {key: none_if_not_found(partial(self.cloud.network.vnic, key)) for key in self.instances}
        # If no VNIC is readable, read the first one again so that OCI's error reaches the user.
        first = next(iter(found))
        return {key: vnic for key, vnic in found.items() if vnic} or {first: self.cloud.network.vnic(first)}

    @cached_property
    def subnets(self) -> dict[str, OciSubnet]:
        """The subnets of the nodes' VNICs and of absent PODs, by OCID. The first VNIC's subnet comes first."""
        pods = (vip.subnet_id for vip in self.cluster.vips if vip.subnet_id and not vip.is_wanted)
        needed = [next(iter(self.vnics.values())).subnet_id, *map(self.subnet_of, self.cluster.wanted)]
        others = dict.fromkeys([*(vnic.subnet_id for vnic in self.vnics.values()), *pods])
        found = {
            key: self.subnet(key) if key in needed else none_if_not_found(partial(self.subnet, key))
            for key in [*needed, *others]
        }
        return {key: subnet for key, subnet in found.items() if subnet}

    @property
    def vcn_id(self) -> str:
        """The OCID of the VCN that carries the traffic between the nodes."""
        return next(iter(self.subnets.values())).vcn_id

    def subnet_of(self, vip: VipSpec) -> str:
        """Return the OCID of a VIP's subnet, or "" for an absent VIP that lies in none of `subnets`."""
        known = (self.vnics[each.id].subnet_id for each in vip.interfaces.values() if each.id in self.vnics)
        subnet_id = next(known, vip.subnet_id or "")
        if vip.is_wanted and not subnet_id:
            raise PlanError(
                [
                    f"{vip.label}: expected that the controller may read the nodes' VNICs in its subnet. Grant the "
                    "controller VNIC_READ in their compartment"
                ]
            )
        return subnet_id or next((key for key in self.subnets if self.with_prefix(key, vip.address)), "")

    def locate(self, vip: VipSpec) -> SubnetAddress:
        """Return a VIP's (subnet OCID, address)."""
        return self.subnet_of(vip), vip.address

    def with_prefix(self, subnet_id: str, address: str) -> str:
        """Return `address/prefix` with the subnet's prefix length; "" if the subnet is unknown or lacks the address."""
        blocks = map(ip_network, self.subnets[subnet_id].cidrs if subnet_id in self.subnets else ())
        return next((f"{address}/{block.prefixlen}" for block in blocks if ip_address(address) in block), "")

    @cached_property
    def private_ips(self) -> dict[SubnetAddress, PrivateIpRecord]:
        """All private IPs in the surveyed subnets, by (subnet OCID, address)."""
        network = self.cloud.network
        found = {}
        locations = [self.locate(vip) for vip in self.cluster.vips]
        for key, subnet in self.subnets.items():
            needed = {family(address) for subnet_id, address in locations if subnet_id == key}
            for kind in sorted({*map(family, subnet.cidrs), *needed}):
                read = partial(network.private_ips, key, kind)
                found.update(
                    {(key, p.address): p for p in (read() if kind in needed else none_if_not_found(read) or ())}
                )
        # The subnet's listing may omit an address that a query for that exact address finds.
        for location in (location for location in locations if location[0] in self.subnets and location not in found):
            found.update(
                dict.fromkeys([location], p) if (p := next(iter(network.private_ips_at(*location)), None)) else {}
            )
        return found

    @cached_property
    def unlisted(self) -> list[SubnetAddress]:
        """The private IPs that carry the cluster's tag but are not in the inventory, unless on somebody else's VNIC."""
        listed = {self.locate(vip) for vip in self.cluster.vips}
        others = [p for location, p in self.private_ips.items() if location not in listed]
        return (
            []
            if self.cluster.is_removed
            else [
                (p.subnet_id, p.address)
                for p in unlisted(self.cluster.name, (), others)
                if p.vnic_id in (None, *self.vnics)
            ]
        )

    @cached_property
    def requests(self) -> dict[SubnetAddress, PrivateIpRequest]:
        """The desired state of each private IP. A teardown also removes tagged ones that are not in the inventory."""
        return {(str(request.subnet_id), request.address): request for request in self._requests()}

    def _requests(self) -> Iterator[PrivateIpRequest]:
        def request(subnet_id: str, address: str) -> PrivateIpRequest:
            vnic_ids = tuple(key for key, vnic in self.vnics.items() if vnic.subnet_id == subnet_id)
            absent = PrivateIpRequest(address, vnic_ids, "absent", None, {}, "The VIP", subnet_id=subnet_id)
            return replace(absent, cluster=self.cluster.name, stays=self.cluster.is_guest)

        if self.cluster.is_removed:
            for found in unlisted(self.cluster.name, (), self.private_ips.values()):
                yield request(found.subnet_id, found.address)
        for vip in self.cluster.vips:
            yield replace(
                request(*self.locate(vip)),
                state="present" if vip.is_wanted else "absent",
                display_name=vip.display_name,
                renames=vip.is_named,
                tags=vip.tags,
                defined_tags=vip.defined_tags,
                label=f"{vip.label}.address",
            )

    @cached_property
    def own_private_ips(self) -> Mapping[str, PrivateIpRecord]:
        """The private IPs of the cluster's VIPs by OCID, including unlisted VIPs, except those that others now use."""
        requested = [(request, self.private_ips.get(location)) for location, request in self.requests.items()]
        found = [p for request, p in requested if p and not is_used_by_others(request, p)]
        return {p.id: p for p in [*found, *(self.private_ips[location] for location in self.unlisted)]}

    @cached_property
    def deleted(self) -> set[str]:
        """The OCIDs of the private IPs that the run deletes."""
        found = self.private_ips
        return {found[at].id for at, request in self.requests.items() if at in found and is_deleted(request, found[at])}

    @cached_property
    def routes(self) -> list[ListedRouteRule]:
        """The rules of the VCNs' route tables, as far as these are in the subnets' or the nodes' compartments."""
        locations = dict.fromkeys(
            (subnet.vcn_id, compartment_id)
            for subnet in self.subnets.values()
            for compartment_id in (subnet.compartment_id, *self.node_compartments, *self.former_compartments)
        )
        # Where a private IP is to be deleted, the route tables must be readable, to find rules that point at it.
        needed = {
            (s.vcn_id, s.compartment_id)
            for key in self.deleted
            for s in [self.subnets[self.own_private_ips[key].subnet_id]]
        }
        reads = {location: partial(self.cloud.network.routes, *location) for location in locations}
        return [
            rule for at, read in reads.items() for rule in (read() if at in needed else none_if_not_found(read) or ())
        ]

    @cached_property
    def security_groups(self) -> list[VcnGroup]:
        """The network security groups that have the cluster's ownership tag or the configured name."""
        cluster = self.cluster.name
        where = self.settings["compartment_id"], self.vcn_id, self.settings["network_security_group"], cluster
        read = partial(self.cloud.security.groups, *where, joined=self._joined(self.vcn_id))
        found = read() if self.settings["security"] else none_if_not_found(read) or []
        return [group if group.mark else self._migrated(group) for group in found]

    @cached_property
    def port_groups(self) -> list[VcnGroup]:
        """The groups that the cluster has made for its VIPs' `ports`, in the VCNs of all its subnets."""
        found = list(self.security_groups)
        for vcn_id in sorted({subnet.vcn_id for subnet in self.subnets.values()} - {self.vcn_id}):
            where = self.settings["compartment_id"], vcn_id, "", self.cluster.name
            found += none_if_not_found(partial(self.cloud.security.groups, *where, joined=self._joined(vcn_id))) or ()
        return [group for group in found if group.is_for_ports and self.has_mark(group.mark)]

    def _joined(self, vcn_id: str) -> set[str]:
        """Return the OCIDs of the security groups that the nodes' VNICs in a VCN have joined."""
        subnets = {key for key, subnet in self.subnets.items() if subnet.vcn_id == vcn_id}
        vnics = (vnic for vnic in self.vnics.values() if vnic.subnet_id in subnets and is_known(vnic.group_ids))
        return {key for vnic in vnics for key in vnic.group_ids}

    def pod_mark(self, vnic: Vnic) -> Mark | None:
        """Return the mark of a VNIC that the cluster has attached for a POD; None for any other VNIC."""
        mark = mark_of(vnic.tags)
        if mark is None:
            return migrations.oci_vnic_mark(self.cluster.name, vnic.display_name, vnic.subnet_id, vnic.is_primary)
        return mark if self.has_mark(mark) else None

    def _migrated(self, group: VcnGroup) -> VcnGroup:
        mark = migrations.oci_group_mark(self.cluster.name, group.name, (r.shown() for r in group.rules.values()))
        return replace(group, mark=mark, is_marked=False) if mark else group
