# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""The implementation of the module oci_private_ip."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from ..._cloud.steps import Plan
from ..network import in_subnets, references
from ..private_ip import is_deleted, is_used_by_others, parse, plan, unlisted
from ..records import family
from . import ModuleCall, ModuleDefinition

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
    "defined_tags": {"type": "dict"},
    "label": {"type": "str"},
}


def run(call: ModuleCall) -> dict[str, Any]:
    """Reserve, change and delete private IPs."""
    cluster = call.params["cluster"]
    given = parse(call.params["private_ips"], cluster)
    cloud = call.connect()
    network = cloud.network
    vnics = {v: network.vnic(v).subnet_id for v in dict.fromkeys(r.vnic_ids[0] for r in given if r.subnet_id is None)}
    requests = {r.address: replace(r, subnet_id=r.subnet_id or vnics[r.vnic_ids[0]]) for r in given}
    by_subnet: dict[str, list[str]] = {}
    for request in requests.values():
        by_subnet.setdefault(str(request.subnet_id), []).append(request.address)

    def make() -> Plan:
        current = [
            p
            for s, addresses in by_subnet.items()
            for p in in_subnets(network, [s], dict.fromkeys(map(family, addresses)), addresses)
        ]
        found = [(requests[p.address], p) for p in current if p.address in by_subnet.get(p.subnet_id, ())]
        users = references(network, [p for r, p in found if is_deleted(r, p) and not r.delete_in_use])
        # Only warn in check mode: in a real run, an earlier task may remove these references first.
        for key, referring in users.items() if call.check_mode else ():
            call.warn(
                f"{key} can only be deleted once these references are removed: {', '.join(r.text for r in referring)}"
            )
        holders = cloud.compute.instance_names(p.vnic_id for r, p in found if is_used_by_others(r, p))
        todo = plan(network, list(requests.values()), current, {} if call.check_mode else users, holders)
        if call.check_mode:
            new = [shown for shown in todo.result.values() if not shown["id"]]
            subnets = {key: network.subnet(key) for key in dict.fromkeys(shown["subnet_id"] for shown in new)}
            for shown in new:
                shown["compartment_id"] = subnets[shown["subnet_id"]].compartment_id
        others = {p.address: p.shown() for p in unlisted(cluster, requests, current)}
        return replace(todo, result={"private_ips": todo.result, "unlisted": others})

    return call.converge(cloud, make).result


DEFINITION = ModuleDefinition(
    {
        "cluster": {"type": "str"},
        "private_ips": {"type": "list", "elements": "dict", "required": True, "options": _OPTIONS},
    },
    run,
)
