# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Plan the reserved public IPs of a cluster's VIPs.

A public IP's ownership tag records its VIP's subnet and address.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from functools import partial

from ..._cloud.cluster import VipSpec
from ..._cloud.ownership import Mark, plan_removal
from ..._cloud.steps import Plan
from ..caller import none_if_not_found
from ..item import is_known, require_known
from ..marks import mark_of, marked
from ..public_ip import PublicIpRequest, delete_step, find, plan_assignment, update_steps
from ..records import PublicIp
from .snapshot import SubnetAddress, TenancySnapshot

# Last word of the ownership tag if the public IP was already assigned to the VIP when the cluster adopted it.
_ASSIGNED = "assigned"


def plan(snapshot: TenancySnapshot) -> Plan:
    """Plan the VIPs' public IPs.

    The plan's result has `addresses`, the public IP by VIP address, and `unlisted`, the (subnet, address) of each VIP
    that has a public IP but is not in the inventory.
    """
    todo = Plan(result={"addresses": {}, "unlisted": []})
    current = _read(snapshot)
    used = _plan_wanted(todo, snapshot, current)
    vips = {snapshot.locate(vip): vip for vip in snapshot.cluster.vips}
    for found in current:
        if found not in used:
            _plan_unused(todo, snapshot, found, vips)
    return todo


def _plan_wanted(todo: Plan, snapshot: TenancySnapshot, current: Sequence[PublicIp]) -> list[PublicIp | None]:
    """Plan the public IP of each wanted VIP that may have one, and return those of `current` that the VIPs use."""
    used: list[PublicIp | None] = []
    for vip in snapshot.cluster.wanted:
        if vip.public_ip is False:
            continue
        try:
            found = _find_for_vip(snapshot, vip, [each for each in current if each not in used])
        except ValueError as error:
            todo.problems.append(f"{vip.label}.public_ip = {vip.display_name!r}: {error}")
            continue
        if found or vip.public_ip:
            used.append(found)
            todo.result["addresses"][vip.address] = found and found.address
        if vip.public_ip or (found and _tagged_vip(snapshot, found)):
            _keep(todo, snapshot, vip, found)
    return used


def _plan_unused(todo: Plan, snapshot: TenancySnapshot, found: PublicIp, vips: Mapping[SubnetAddress, VipSpec]) -> None:
    """Remove or report a public IP that no wanted VIP uses, if it is assigned to the cluster or has its tag."""
    private = snapshot.own_private_ips.get(found.private_ip_id or "")
    location = (private.subnet_id, private.address) if private else _tagged_vip(snapshot, found)
    if not location:
        return
    vip = vips.get(location)
    is_given_up = vip and (not vip.is_wanted or vip.public_ip is False)
    if snapshot.cluster.is_removed or is_given_up:
        _plan_removal(todo, snapshot, found, must_unassign=bool(vip and vip.is_wanted))
    elif vip:
        todo.notes.append(f"The public IP {found} has the cluster's tag, but VIP {vip.name} does not use it.")
    elif private or not found.private_ip_id:
        todo.result["unlisted"].append(location)


def _read(snapshot: TenancySnapshot) -> list[PublicIp]:
    network = snapshot.cloud.network
    vips = snapshot.cluster.vips
    read = partial(network.public_ips, snapshot.settings["compartment_id"])
    current = read() if any(vip.public_ip is not None for vip in vips) else none_if_not_found(read) or []
    # The listing omits ephemeral public IPs and those in other compartments, so look them up by private IP.
    requested = {snapshot.locate(vip) for vip in vips if vip.public_ip is not None}
    unknown = [
        key
        for key, private in snapshot.own_private_ips.items()
        if private.family == "IPv4" and key not in {each.private_ip_id for each in current}
        if key in snapshot.deleted or (private.subnet_id, private.address) in requested
    ]
    return [*current, *filter(None, map(network.public_ip_of, unknown))]


def _tagged_vip(snapshot: TenancySnapshot, found: PublicIp) -> SubnetAddress | None:
    """Return the (subnet, address) of the VIP in a public IP's ownership tag, or None if the tag is not ours.

    A tag that names a subnet without our nodes belongs to another cluster with the same name.
    """
    mark = mark_of(found.tags) if is_known(found.tags) else None
    if mark and snapshot.has_mark(mark) and len(mark.details) > 1 and mark.details[0] in snapshot.subnets:
        return mark.details[0], mark.details[1]
    return None


def _request(snapshot: TenancySnapshot, vip: VipSpec) -> PublicIpRequest:
    private = snapshot.private_ips.get(snapshot.locate(vip))
    label = f"{vip.label}.public_ip"
    return PublicIpRequest(
        vip.display_name, private.id if private else None, "present", {}, label, snapshot.subnet_of(vip)
    )


def _find_for_vip(snapshot: TenancySnapshot, vip: VipSpec, current: Sequence[PublicIp]) -> PublicIp | None:
    """Return the public IP that is assigned to a VIP, is tagged for it, or has its name.

    Raises ValueError if that public IP cannot be used.
    """
    request = _request(snapshot, vip)
    if assigned := [each for each in current if request.private_ip_id and each.private_ip_id == request.private_ip_id]:
        return find(request, assigned) if vip.public_ip else assigned[0]
    if own := next((each for each in current if _tagged_vip(snapshot, each) == snapshot.locate(vip)), None):
        if own.private_ip_id is None:
            return own
        if vip.public_ip:
            raise ValueError(
                f"expected its public IP to be free or assigned to the VIP; {own} is assigned to {own.private_ip_id}. "
                "To leave it there, delete its tag that begins with cloudvip, and the VIP gets a new one. Unassign it "
                "only if nothing uses it there"
            )
    return _find_by_name(snapshot, vip, request, current) if vip.public_ip else None


def _find_by_name(
    snapshot: TenancySnapshot, vip: VipSpec, request: PublicIpRequest, current: Sequence[PublicIp]
) -> PublicIp | None:
    """Return the public IP with the VIP's display name that the VIP may take. Raises ValueError if it is another's."""
    # Fail if a free public IP's tags are unknown: it may be this VIP's, and creating another would duplicate it.
    for each in current:
        if each.private_ip_id is None:
            require_known(each.tags)
    named = [each for each in current if each.display_name == vip.display_name]
    wanted = {snapshot.locate(each) for each in snapshot.cluster.wanted}
    for each in named:
        # The public IP is tagged with an address that is no longer wanted: the user changed the VIP's address.
        has_former_address = _tagged_vip(snapshot, each) not in (None, *wanted)
        if has_former_address and each.private_ip_id in (None, *snapshot.own_private_ips):
            return each
    found = find(request, [each for each in named if _tagged_vip(snapshot, each) is None])
    if found and (mark := mark_of(found.tags)) and not snapshot.has_mark(mark):
        raise ValueError(f"expected a public IP that is free; {found} belongs to the cluster {mark.cluster!r}")
    return found


def _keep(todo: Plan, snapshot: TenancySnapshot, vip: VipSpec, found: PublicIp | None) -> None:
    request = _request(snapshot, vip)
    old = found and mark_of(found.tags)
    is_made = found is None or bool(old and old.is_made and snapshot.has_mark(old))
    was_assigned = _ASSIGNED in old.details if old else bool(found and found.private_ip_id)
    details = (*snapshot.locate(vip), *([_ASSIGNED] if was_assigned else []))
    tags = {**(found.tags if found else {}), **vip.tags}
    if found and not old:
        todo.brought.append(f"the public IP {found.address}")
    if not old or snapshot.has_mark(old):
        tags = marked(tags, Mark(snapshot.cluster.name, is_made, details))
    request = replace(request, tags=tags, defined_tags=vip.defined_tags)
    plan_assignment(todo, snapshot.cloud.network, snapshot.settings["compartment_id"], request, found, renames=is_made)


def _plan_removal(todo: Plan, snapshot: TenancySnapshot, found: PublicIp, must_unassign: bool) -> None:
    network = snapshot.cloud.network
    mark = mark_of(found.tags)
    holder = found.private_ip_id
    stays = not (must_unassign or holder in snapshot.deleted) and (mark is None or _ASSIGNED in mark.details)
    plan_removal(
        todo,
        snapshot.cluster.name,
        f"the public IP {found}",
        mark,
        delete=[delete_step(network, found)],
        restore=[] if stays else update_steps(network, found, {"private_ip_id": None}),
        used_by=f"the private IP {holder}" if holder and holder not in snapshot.own_private_ips else "",
        unmark=update_steps(network, found, {"tags": marked(found.tags, None)}),
    )
