# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""Turn a model into the options of the modules for AWS, and complete it with what they return."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Mapping
from ipaddress import IPv4Network, collapse_addresses
from typing import Any

from ....module_utils._peers import peer_rules
from ..._engines import traffic_of
from ..._model import complete
from ..preview import Preview, Result
from . import stops
from .permissions import statements

_PREDICTED = "known-after-creation"
# What a VPC reaches without its internet gateway.
_PRIVATE = ("10.0.0.0/8", "100.64.0.0/10", "169.254.0.0/16", "172.16.0.0/12", "192.168.0.0/16")
# The longest name of a role.
_LONGEST = 64


def plan_main(given: Mapping[str, Any], cloud: Preview) -> Result:
    """Return what `plan_options` does, and which modules have work to do.

    :param given: the options of the action `aws_plan`
    """
    model = given["model"]
    for vip in (vip for group in model["groups"] for vip in group["vips"] if "routed_to" in vip):
        if ":" not in vip["address"] and vip["prefix"] != 32:
            cloud.problems.append(
                f"cloudvip_vips ({vip['name']}).address = '{vip['address']}/{vip['prefix']}': expected an address in a "
                "subnet that all nodes are in, or one outside of the VPC's ranges with /32"
            )
    given = {**given, "disk_keys": _judge_stops(given, cloud)}
    vips = cloud.check("aws_vip", **_requests(given, {})["vips"], purge=False)
    requests, results = _requests(given, vips), {"vips": vips}
    for kind, module, switch in (
        ("security_group", "aws_security_group", "security"),
        ("policy", "aws_instance_policy", "iam"),
    ):
        results[kind] = cloud.check(module, **requests[kind], purge=False) if given[switch] else {}
    if cloud.problems:
        return {}
    changes = [kind for kind, result in results.items() if cloud.differs(result)]
    leftovers = [kind for kind, result in results.items() if result.get("leftovers")]
    return {
        **plan_options({**given, "created": vips}, cloud),
        "disk_keys": given["disk_keys"],
        "vips": {address: {"subnet_id": own["subnet_id"] or _vpc(model)} for address, own in vips["vips"].items()},
        # The policy names the objects of the VIPs.
        "changes": changes + ["policy"] * ("vips" in changes and given["iam"]),
        "leftovers": leftovers + ["policy"] * ("vips" in leftovers and given["iam"]),
        "unlisted": [
            f"- {{name: old{n}, address: {each}, state: absent}}" for n, each in enumerate(vips["unlisted"], 1)
        ],
    }


def _judge_stops(given: Mapping[str, Any], cloud: Preview) -> list[str]:
    """Note what a stop would cost the nodes, and return the keys in KMS that a start after fencing needs."""
    model = given["model"]
    is_fenced, nodes = model["fencing"] == "aws", {each["instance_id"]: n for n, each in model["members"].items()}
    has_elastic_vip = any(vip["public_ip"] for group in model["groups"] for vip in group["vips"])
    if not (is_fenced or has_elastic_vip or any(len(each["vnics"]) > 1 for each in model["members"].values())):
        return []
    found = cloud.ask("aws_stop_info", instances=list(nodes))
    for instance, stop in found["stops"].items():
        node, why = nodes[instance], "" if given["node_endpoint"] else stops.why_no_new_address(stop, has_elastic_vip)
        stranded = [stops.stranded(node, stop, why)] if why else []
        if is_fenced:
            problems = [*stops.fencing_problems(node, stop, given["disposable_instance_store"]), *stranded]
            cloud.problems += [f"cloudvip_fencing = 'aws': {problem}" for problem in problems]
            cloud.warnings += stops.fencing_warnings(node, stop, given["iam"])
        else:
            cloud.warnings += stranded
    if not is_fenced:
        return []
    if found["denied"]:
        cloud.warnings.append(
            f"Permit the controller {', '.join(found['denied'])}. Without that, the run cannot tell whether fencing "
            "could stop the nodes and start them again."
        )
    return sorted({key for stop in found["stops"].values() for key in stop["disk_keys"]})


def plan_options(given: Mapping[str, Any], _cloud: Preview) -> Result:
    """Return the options of each module, and the model with the objects of the VIPs."""
    created = given["created"]
    return {
        "requests": _requests(given, created),
        "completed_model": created and completed(given["model"], created),
        "public_ips": [
            f"VIP {address} has the Elastic IP {own['public_ip']}."
            for address, own in _objects(created).items()
            if own["public_ip"]
        ],
    }


def _requests(given: Mapping[str, Any], created: Mapping[str, Any]) -> dict[str, Any]:
    model = given["model"]
    cluster, members = model["cluster"], [model["members"][node] for node in model["nodes"]]
    place = {"cluster": cluster, "interfaces": [member["vnics"][0]["vnic_id"] for member in members]}
    vips = [*(vip for group in model["groups"] for vip in group["vips"]), *model["absent"]]
    # Until the nodes have let go of a route or an Elastic IP, they have to be able to move it.
    objects = [*_objects(created).values(), *created.get("existing", {}).values()]
    # Roles are not regional, and two VPCs may each have a cluster of this name.
    vpc = _vpc(model)
    return {
        "vips": {
            **place,
            "route_tables": given["route_tables"],
            "forwarding": model["router"],
            "vips": list(map(_vip, vips)),
        },
        "security_group": {**place, "name": f"cloudvip-{cluster}", "rules": peer_rules(traffic_of(model))},
        "policy": {
            "cluster": cluster,
            "name": f"cloudvip-{cluster}"[: _LONGEST - len(vpc) - 1] + f"-{vpc}",
            "instances": [member["instance_id"] for member in members],
            "statements": statements(model, objects, given["disk_keys"]),
        },
    }


def _vpc(model: Mapping[str, Any]) -> str:
    return str(model["members"][model["nodes"][0]]["compartment_id"])


def _vip(vip: Mapping[str, Any]) -> dict[str, Any]:
    return {
        **{key: vip[key] for key in ("address", "group", "display_name", "tags", "public_ip", "state")},
        "interfaces": [binding["vnic_id"] for binding in vip["bindings"].values()],
        "routes": [{"table": route["route_table_id"], "destination": route["destination"]} for route in vip["routes"]],
        "label": f"cloudvip_vips ({vip['name']})",
    }


def _objects(created: Mapping[str, Any]) -> dict[str, dict[str, Any]]:
    """Return what leads to each VIP. When its `id` changes, the holder claims the VIP again."""
    objects = {}
    for address, found in created.get("vips", {}).items():
        own = {**found, "allocation_id": found["allocation_id"] or _PREDICTED if found["anchors"] else None}
        moved = json.dumps([own[key] for key in ("subnet_id", "routes", "allocation_id")], sort_keys=True)
        objects[address] = {**own, "id": hashlib.sha256(moved.encode()).hexdigest()[:12]}
    return objects


def completed(model: Mapping[str, Any], created: Mapping[str, Any]) -> dict[str, Any]:
    """Return the model with the VIPs' objects, and with the anchors that stand for routed VIPs on the internet."""
    objects = _objects(created)
    inside = [str(each) for each in collapse_addresses(map(IPv4Network, [*created["ranges"], *_PRIVATE]))]
    aliases = [
        {
            "vip": vip["address"],
            "addresses": {node: anchors[binding["vnic_id"]] for node, binding in vip["bindings"].items()},
            "inside": inside,
        }
        for group in model["groups"]
        for vip in group["vips"]
        if (anchors := objects[vip["address"]]["anchors"])
    ]
    routing = {"subnets": [], "synced_group": "", **model.get("routing", {}), "aliases": aliases}
    return complete({**model, "routing": routing} if aliases else model, objects)
