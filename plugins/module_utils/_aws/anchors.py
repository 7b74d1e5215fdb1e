# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""Plan the anchors: for the Elastic IP of a routed VIP, each node has a private address of its own.

On the primary address, the Elastic IP would displace the node's own public one.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from ipaddress import IPv4Network

from .._cloud.ownership import Mark, let_go
from .addresses import KEPT_BY_AWS, assignment, removal
from .request import Request, Vip
from .steps import AwsPlan
from .vpc import Vpc, marks

# On the interface, followed by the VIP's address. The value is the cluster's name and the anchor.
# Version 0.2.0 has left it on the Elastic IP, followed by the interface, with the anchor as its value.
ANCHOR_TAG = "cloudvip-anchor:"
# On an Elastic IP: the VPC, the cluster's name and the VIP's address.
VIP_TAG = "cloudvip-vip"


def marked(vpc: Vpc, cluster: str) -> dict[tuple[str, str], str]:
    """Return the anchors of a cluster, by the address of their VIP and their interface."""
    found = {}
    for elastic_ip, interface, anchor in marks(vpc.elastic_ips, ANCHOR_TAG):
        owner, _slash, address = vpc.tags(elastic_ip).get(VIP_TAG, "").rpartition("/")
        if owner == f"{vpc.id}/{cluster}":
            found[address, interface] = anchor
    for interface, address, value in marks(vpc.interfaces, ANCHOR_TAG):
        if value.startswith(f"{cluster}/"):
            found[address, interface] = value.removeprefix(f"{cluster}/")
    return found


def add(plan: AwsPlan, request: Request, vpc: Vpc, vip: Vip, taken: set[str]) -> dict[str, str]:
    """Return the anchors of a VIP. Each is marked first, so that an interrupted run leaves none that nobody knows.

    :param taken: the addresses that no new anchor may get; gets those of this VIP
    """
    known, anchors = marked(vpc, request.cluster), {}
    for interface in vip.interfaces:
        address = old = known.get((vip.address, interface))
        if address is None or vpc.owner(address) not in (None, interface):
            address = _free(vpc, interface, taken)
        if address is None:
            plan.problems.append(f"{vip.label}.public_ip: expected a free address in the subnet of {interface}")
            continue
        taken.add(address)
        anchors[interface] = address
        plan.tag(interface, vpc.tags(interface), {ANCHOR_TAG + vip.address: f"{request.cluster}/{address}"})
        if not vpc.owner(address):
            step = assignment(plan, address, interface)
            plan.steps.append(step if address == old else step._replace(take=None))
    return anchors


def _free(vpc: Vpc, interface: str, taken: Collection[str]) -> str | None:
    subnet = vpc.networks[vpc.interfaces[interface]["SubnetId"]]
    kept = [IPv4Network(each["Cidr"]) for each in vpc.reservations.values()]
    kept += [IPv4Network(p["Ipv4Prefix"]) for each in vpc.interfaces.values() for p in each.get("Ipv4Prefixes", ())]
    used = {*taken, *(address for each in vpc.interfaces for address in vpc.addresses(each))}
    addresses = (subnet[index] for index in range(subnet.num_addresses - 2, KEPT_BY_AWS - 1, -1))
    return next((str(each) for each in addresses if str(each) not in used and not any(each in n for n in kept)), None)


def remove(plan: AwsPlan, request: Request, vpc: Vpc, wanted: Mapping[str, Collection[str]]) -> None:
    """Let go of the anchors of former nodes, and of VIPs without an Elastic IP.

    :param wanted: by the address of a VIP, the interfaces that need an anchor for it
    """
    for (address, interface), anchor in marked(vpc, request.cluster).items():
        if interface in wanted.get(address, ()):
            continue
        if interface in vpc.interfaces:
            # The Elastic IP may go to another VIP, with the tags of version 0.2.0.
            plan.tag(interface, vpc.tags(interface), {ANCHOR_TAG + address: f"{request.cluster}/{anchor}"})
        if not request.governs(address):
            continue
        if owner := vpc.owner(anchor):
            delete, user = [removal(plan, anchor, interface)], "" if owner == interface else owner
            let_go(
                plan, request.cluster, f"the address {anchor}", Mark(request.cluster, True), delete=delete, user=user
            )
        plan.leftovers += plan.untagging(interface, vpc.tags(interface), [ANCHOR_TAG + address])
        for key in vpc.elastic_ips:
            if vpc.tags(key).get(ANCHOR_TAG + interface) == anchor:
                plan.leftovers += plan.untagging(key, vpc.tags(key), [ANCHOR_TAG + interface])
