# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""The released filters that turn a model into the options of the modules for private IPs, public IPs and routes."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from ipaddress import ip_address
from typing import Any

from ..._base.problems import RefusalError
from ..._base.types import Model
from ..._clouds.oci.private_ips import objects
from ..._model import complete
from ..._model.ports import Port


def oci_model(model: Model, private_ips: Mapping[str, Mapping[str, Any]], predicted: bool = False) -> Model:
    """Return the model of a cluster with its VIPs' private IPs and the revisions of its groups."""
    try:
        return complete(model, objects(vips_of(model, "present"), private_ips, predicted))
    except ValueError as error:
        raise RefusalError(str(error)) from error


def oci_private_ip_requests(
    model: Model, state: str | None = None, vnics: Mapping[str, Mapping[str, Any]] | None = None
) -> list[dict[str, Any]]:
    """Return the option `private_ips` of `cloudvip.ha.oci_private_ip` for the VIPs of the model."""
    if state not in (None, "present", "absent"):
        raise RefusalError(f"state = {state!r}: expected present, absent or nothing")
    known, requests = vnics or {}, []
    for vip in vips_of(model, state):
        # A node may already have lost its VNIC for an absent POD.
        vnic_ids = [vip["bindings"][node]["vnic_id"] for node in model["nodes"] if node in vip["bindings"]]
        # Skip a POD without VNICs. The removal handles what it has left, and its subnet may not exist any more.
        if state is None and not vnic_ids:
            continue
        given = None if vnic_ids else vip["subnet_id"]
        requests.append(
            {
                "address": vip["address"],
                "vnic_ids": vnic_ids,
                "subnet_id": next((known[v]["subnet_id"] for v in vnic_ids if v in known), given),
                "state": vip["state"],
                "display_name": vip["display_name"],
                "tags": dict(vip["tags"]),
                "label": f"cloudvip_vips ({vip['name']}).address",
            }
        )
    return requests


def oci_public_ip_requests(
    model: Model, private_ips: Mapping[str, Mapping[str, Any]], state: str
) -> list[dict[str, Any]]:
    """Return the option `public_ips` of `cloudvip.ha.oci_public_ip` for VIPs with the key `public_ip`."""
    # Identify a public IP to delete by its private IP, because other public IPs may have the same name.
    return [
        {
            "private_ip_id": _object_id(vip, private_ips),
            "subnet_id": (private_ips.get(vip["address"]) or {}).get("subnet_id"),
            "display_name": vip["display_name"],
            "tags": dict(vip["tags"]),
            "state": state if vip["public_ip"] else "absent",
            "label": f"cloudvip_vips ({vip['name']}).public_ip",
        }
        for vip in vips_of(model, state)
        if (vip["public_ip"] and state == "present") or (vip["public_ip"] is not None and _object_id(vip, private_ips))
    ]


def oci_route_rules(
    model: Model, private_ips: Mapping[str, Mapping[str, Any]], state: str
) -> dict[str, list[dict[str, Any]]]:
    """Return the option `rules` of `cloudvip.ha.oci_route_rule` by route table."""
    tables: dict[str, list[dict[str, Any]]] = {}
    for vip in vips_of(model, state):
        object_id = _object_id(vip, private_ips)
        # Do not remove a rule for the same destination with another next hop.
        if state == "absent" and object_id is None:
            continue
        for route in vip["routes"]:
            rule = {
                "destination": route["destination"],
                "private_ip_id": object_id,
                "description": vip["display_name"],
                "state": state,
            }
            tables.setdefault(route["route_table_id"], []).append(rule)
    return tables


def oci_foreign_references(model: Model, private_ips: Mapping[str, Mapping[str, Any]]) -> list[str]:
    """Return an error for each absent VIP that is still the target of a route or public IP that the run would keep."""
    problems = []
    # Ignore the model's own routes: in check mode, a route that moves to another VIP still points at the absent one.
    own = {(route["route_table_id"], route["destination"]) for vip in vips_of(model) for route in vip["routes"]}
    for vip in vips_of(model, "absent"):
        others = [
            reference["text"]
            for reference in private_ips.get(vip["address"], {}).get("references", [])
            if (reference["id"], reference["name"]) not in own
            and not (vip["public_ip"] is not None and reference["name"] == vip["display_name"])
        ]
        if others:
            problems.append(
                f"cloudvip_vips ({vip['name']}).address = {vip['address']!r}: expected nothing else to refer to it; it "
                f"is used by {', '.join(others)}. Remove that first"
            )
    return problems


def oci_unlisted_vips(
    private_ips: Mapping[str, Mapping[str, Any]], cluster: str, vnics: Iterable[Mapping[str, Any]]
) -> list[str]:
    """Return for each private IP a `cloudvip_vips` line with `state: absent`, with which the user can delete it."""
    own = [Port.from_fact(vnic) for vnic in vnics] if private_ips else []
    lines = []
    for address, found in private_ips.items():
        network = next((n for vnic in own if (n := vnic.network_of(ip_address(address)))), None)
        if network is not None:
            name = found["display_name"].removeprefix(f"{cluster}-")
            lines.append(f"- {{name: {name}, address: {address!r}, prefix: {network.prefixlen}, state: absent}}")
    return lines


def vips_of(model: Model, state: str | None = None) -> list[Mapping[str, Any]]:
    """Return the model's VIPs with the given `state` (present or absent), or all of them for None."""
    vips = [vip for group in model["groups"] for vip in group["vips"]] + list(model["absent"])
    return [vip for vip in vips if state in (None, vip["state"])]


def _object_id(vip: Mapping[str, Any], private_ips: Mapping[str, Mapping[str, Any]]) -> str | None:
    """Return the OCID of the VIP's private IP, or None if it does not exist (yet) or belongs to somebody else."""
    found = private_ips.get(vip["address"]) or {}
    own_vnic_ids = [None, *(binding["vnic_id"] for binding in vip["bindings"].values())]
    return found.get("id") if found.get("vnic_id") in own_vnic_ids else None


def oci_forwarding_vnics(model: Model) -> list[str]:
    """Return the OCIDs of the VNICs that must forward packets: on every router, those that can carry a VIP."""
    if not model["router"]:
        return []
    return sorted({b["vnic_id"] for vip in vips_of(model, "present") for b in vip["bindings"].values()})
