# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""What the module oci_private_ip does."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from .. import session
from ..errors import CloudError
from ..network import Network, in_subnets, references
from ..private_ip import (
    Create,
    Plan,
    PrivateIp,
    Request,
    Update,
    family,
    holders,
    parse,
    plan,
    result,
    to_delete,
    unlisted,
)
from . import Task, Work

_OPTIONS = {
    "address": {"type": "str", "required": True},
    "vnic_ids": {"type": "list", "elements": "str", "default": []},
    "subnet_id": {"type": "str"},
    "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
    "vnic_id": {"type": "str"},
    "allow_reassociation": {"type": "bool", "default": False},
    "delete_in_use": {"type": "bool", "default": False},
    "display_name": {"type": "str"},
    "tags": {"type": "dict"},
    "label": {"type": "str"},
}
# The errors of regions that cannot reserve private IPs. The second one is for a region that ignores the unknown fields,
# and then reports a missing VNIC.
_NOT_UNDERSTOOD = ("InvalidParameter", "MissingParameter")


def subnets_of(network: Network, requests: Sequence[Request]) -> dict[str, str]:
    """Return the subnet of each address: the given one, or that of the first VNIC which may have the address."""
    vnic_ids = dict.fromkeys(r.vnic_ids[0] for r in requests if r.subnet_id is None)
    vnics = {v: network.vnic(v).subnet_id for v in vnic_ids}
    return {r.address: r.subnet_id or vnics[r.vnic_ids[0]] for r in requests}


def instance_of(cloud: session.Cloud, vnic_id: str) -> str | None:
    """Return the name of the instance with a VNIC for a message, or None if it cannot be read."""
    try:
        return cloud.compute.instance_name(cloud.network.vnic(vnic_id).compartment_id, vnic_id)
    except CloudError:
        return None


def create(network: Network, wanted: Create) -> PrivateIp:
    """Create a private IP, or an ephemeral one if the region cannot reserve any."""
    try:
        return network.create_private_ip(wanted)
    except CloudError as error:
        # If the cloud refused the request for another reason, it refuses this one too.
        if wanted.fallback_vnic_id is None or error.code not in _NOT_UNDERSTOOD:
            raise
        return network.create_private_ip(wanted.unreserved())


def predicted(network: Network, todo: Plan) -> dict[str, Mapping[str, Any]]:
    """Return the predicted objects by address. A new one will be in the compartment of its subnet."""
    subnet_ids = dict.fromkeys(action.subnet_id for action in todo.actions if isinstance(action, Create))
    compartments = {subnet_id: network.subnet(subnet_id).compartment_id for subnet_id in subnet_ids}
    return {
        address: shown if shown["id"] else {**shown, "compartment_id": compartments[shown["subnet_id"]]}
        for address, shown in todo.results.items()
    }


def apply(network: Network, todo: Plan) -> dict[str, PrivateIp]:
    """Carry out a plan. Returns the created and changed objects by address. An error names its address."""
    results: dict[str, PrivateIp] = {}
    for action in todo.actions:
        address = action.address if isinstance(action, Create) else action.current.address
        try:
            if isinstance(action, Create):
                results[address] = create(network, action)
            elif isinstance(action, Update):
                results[address] = network.update_private_ip(action.current, action.changes)
            else:
                network.delete_private_ip(action.current)
        except CloudError as error:
            error.subject = address
            raise
    return results


def run(task: Task) -> dict[str, Any]:
    """Reserve, change and delete private IPs."""
    requests = parse(task.params["private_ips"], task.params["cluster"])
    cloud = task.connect()
    network = cloud.network
    subnets = subnets_of(network, requests)
    places: dict[str, list[str]] = {}
    for request in requests:
        places.setdefault(subnets[request.address], []).append(request.address)
    current = [
        p for s, mine in places.items() for p in in_subnets(network, [s], dict.fromkeys(map(family, mine)), mine)
    ]
    found = references(network, to_delete(requests, subnets, current))
    if task.check_mode:
        for private_ip_id, referring in found.items():
            users = ", ".join(r.text for r in referring)
            task.warn(f"{private_ip_id} can only be deleted when this does not refer to it: {users}")
        found = {}
    instances = {v: name for v in holders(requests, subnets, current) if (name := instance_of(cloud, v))}
    todo = plan(requests, subnets, current, found, instances)
    if task.check_mode:
        private_ips = predicted(network, todo)
    else:
        private_ips = {**todo.results, **{address: result(p) for address, p in apply(network, todo).items()}}
    return {
        "changed": bool(todo.actions),
        "diff": {"before": todo.before, "after": todo.after},
        "private_ips": private_ips,
        "unlisted": {p.address: result(p) for p in unlisted(requests, current)},
    }


WORK = Work(
    {
        "cluster": {"type": "str"},
        "private_ips": {"type": "list", "elements": "dict", "required": True, "options": _OPTIONS},
    },
    run,
)
