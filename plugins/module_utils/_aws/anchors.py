# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Plan anchors: an anchor is a secondary private address on a node, to which a routed VIP's Elastic IP is associated.

Associating the Elastic IP with the primary address instead would displace the node's own public address.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from ipaddress import IPv4Network

from .._cloud import migrations
from .._cloud.ownership import Mark, plan_removal
from .addresses import KEPT_BY_AWS, assignment, removal
from .request import AwsVip, AwsVipsRequest
from .steps import AwsPlan
from .vpc import Vpc, marks

# Tag key prefix on an interface, followed by the VIP's address. The value is `CLUSTER/ANCHOR`.
ANCHOR_TAG = "cloudvip-anchor:"
# Tag on an Elastic IP that records its VIP. The value is `VPC/CLUSTER/ADDRESS`.
VIP_TAG = "cloudvip-vip"


def marked(vpc: Vpc, cluster: str) -> dict[tuple[str, str], str]:
    """Return the cluster's anchor addresses as recorded in tags, by (VIP address, interface ID)."""
    found: dict[tuple[str, str], str] = {}
    for tags in map(vpc.tags, vpc.elastic_ips):
        owner, _slash, address = tags.get(VIP_TAG, "").rpartition("/")
        if owner == f"{vpc.id}/{cluster}":
            found.update({(address, at): anchor for _key, at, anchor in migrations.aws_anchors(tags, ANCHOR_TAG)})
    for interface, address, value in marks(vpc.interfaces, ANCHOR_TAG):
        if value.startswith(f"{cluster}/"):
            found[address, interface] = value.removeprefix(f"{cluster}/")
    return found


def add(plan: AwsPlan, request: AwsVipsRequest, vpc: Vpc, vip: AwsVip, taken: set[str]) -> dict[str, str]:
    """Plan an anchor (a private address for the VIP's Elastic IP) on each node, and return them by interface ID.

    Each anchor is recorded in a tag before it is assigned, so that an interrupted run leaks no address.

    :param taken: the addresses that a new anchor must not use; this VIP's anchors are added to the set
    """
    known = marked(vpc, request.cluster)
    anchors = {}
    for interface in vip.interfaces:
        address = old = known.get((vip.address, interface))
        if address is None or vpc.owner(address) not in (None, interface):
            address = _free(vpc, interface, taken)
        if address is None:
            plan.problems.append(
                f"{vip.label}.public_ip: expected a free address in the subnet of {interface}, because the Elastic IP "
                "needs a private address on each node. Free an address there, or do without public_ip"
            )
            continue
        taken.add(address)
        anchors[interface] = address
        plan.tag(interface, vpc.tags(interface), {ANCHOR_TAG + vip.address: f"{request.cluster}/{address}"})
        if not vpc.owner(address):
            step = assignment(plan, address, interface)
            plan.steps.append(step if address == old else step._replace(apply=None))
    return anchors


def _free(vpc: Vpc, interface: str, taken: Collection[str]) -> str | None:
    subnet = vpc.networks[vpc.interfaces[interface]["SubnetId"]]
    kept = [IPv4Network(each["Cidr"]) for each in vpc.reservations.values()]
    kept += [IPv4Network(p["Ipv4Prefix"]) for each in vpc.interfaces.values() for p in each.get("Ipv4Prefixes", ())]
    used = {*taken, *(address for each in vpc.interfaces for address in vpc.addresses(each))}
    addresses = (subnet[index] for index in range(subnet.num_addresses - 2, KEPT_BY_AWS - 1, -1))
    return next((str(each) for each in addresses if str(each) not in used and not any(each in n for n in kept)), None)


def remove(plan: AwsPlan, request: AwsVipsRequest, vpc: Vpc, wanted: Mapping[str, Collection[str]]) -> None:
    """Plan to remove the anchor addresses of former nodes, and of VIPs that no longer have an Elastic IP.

    :param wanted: the interfaces that still need an anchor, by VIP address
    """
    for (address, interface), anchor in marked(vpc, request.cluster).items():
        if interface in wanted.get(address, ()):
            continue
        if interface in vpc.interfaces:
            # The record has to be on the interface, because the Elastic IP may pass to another VIP.
            plan.tag(interface, vpc.tags(interface), {ANCHOR_TAG + address: f"{request.cluster}/{anchor}"})
        if not request.may_remove(address):
            continue
        if owner := vpc.owner(anchor):
            delete = [removal(plan, anchor, interface)]
            user = "" if owner == interface else owner
            plan_removal(
                plan, request.cluster, f"the address {anchor}", Mark(request.cluster, True), delete=delete, used_by=user
            )
        plan.leftovers += plan.untag_steps(interface, vpc.tags(interface), [ANCHOR_TAG + address])
        for key in vpc.elastic_ips:
            stale = [tag for tag, *of in migrations.aws_anchors(vpc.tags(key), ANCHOR_TAG) if of == [interface, anchor]]
            plan.leftovers += plan.untag_steps(key, vpc.tags(key), stale)
