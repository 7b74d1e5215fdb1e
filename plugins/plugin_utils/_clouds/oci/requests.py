# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""The filters of the role `oci`. Their documentation is in files beside this one.

As in vip_model.py, only the filters that need slow modules import them.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from ipaddress import ip_address
from typing import TYPE_CHECKING, Any

from ....module_utils._oci.foreign import group_problems, is_own, policy_problems, route_problems, security_problems
from ....module_utils._oci.permissions import FEATURES, statements
from ....module_utils._peers import old_rules, peer_rules
from ..._engines import ENGINES
from ..._inventory.clusters import shared_addresses
from ..._model import complete, new_pods
from ..._model.ports import Port
from ..._problems import ModelError, RefusalError
from .private_ips import objects

if TYPE_CHECKING:
    from ..._model.vips import Vip


def oci_model(
    model: Mapping[str, Any], private_ips: Mapping[str, Mapping[str, Any]], predicted: bool = False
) -> dict[str, Any]:
    """Return the model of a cluster with its VIPs' private IPs and the revisions of its groups."""
    try:
        return complete(model, objects(_vips(model, "present"), private_ips, predicted))
    except ValueError as error:
        raise RefusalError(str(error)) from error


def oci_private_ip_requests(
    model: Mapping[str, Any], state: str | None = None, vnics: Mapping[str, Mapping[str, Any]] | None = None
) -> list[dict[str, Any]]:
    """Return the option `private_ips` of `cloudvip.ha.oci_private_ip` for the VIPs of the model."""
    if state not in (None, "present", "absent"):
        raise RefusalError(f"state = {state!r}: expected present, absent or nothing")
    known, requests = vnics or {}, []
    for vip in _vips(model, state):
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
    model: Mapping[str, Any], private_ips: Mapping[str, Mapping[str, Any]], state: str
) -> list[dict[str, Any]]:
    """Return the option `public_ips` of `cloudvip.ha.oci_public_ip` for VIPs with the key `public_ip`."""
    # Find a public IP to delete by its private IP, because others may have the same name.
    return [
        {
            "private_ip_id": _object_id(vip, private_ips),
            "subnet_id": (private_ips.get(vip["address"]) or {}).get("subnet_id"),
            "display_name": vip["display_name"],
            "tags": dict(vip["tags"]),
            "state": state if vip["public_ip"] else "absent",
            "label": f"cloudvip_vips ({vip['name']}).public_ip",
        }
        for vip in _vips(model, state)
        if (vip["public_ip"] and state == "present") or (vip["public_ip"] is not None and _object_id(vip, private_ips))
    ]


def oci_route_rules(
    model: Mapping[str, Any], private_ips: Mapping[str, Mapping[str, Any]], state: str
) -> dict[str, list[dict[str, Any]]]:
    """Return the option `rules` of `cloudvip.ha.oci_route_rule` by route table."""
    tables: dict[str, list[dict[str, Any]]] = {}
    for vip in _vips(model, state):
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


def oci_foreign_references(model: Mapping[str, Any], private_ips: Mapping[str, Mapping[str, Any]]) -> list[str]:
    """Return a message for each absent VIP with a reference that is not deleted with it."""
    problems = []
    # In check mode, a route that will get another VIP as its next hop still has this one.
    own = {(route["route_table_id"], route["destination"]) for vip in _vips(model) for route in vip["routes"]}
    for vip in _vips(model, "absent"):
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
    """Return a line for `cloudvip_vips` that deletes each of the private IPs."""
    own = [Port.from_fact(vnic) for vnic in vnics] if private_ips else []
    lines = []
    for address, found in private_ips.items():
        network = next((n for vnic in own if (n := vnic.network_of(ip_address(address)))), None)
        if network is not None:
            name = found["display_name"].removeprefix(f"{cluster}-")
            lines.append(f"- {{name: {name}, address: {address!r}, prefix: {network.prefixlen}, state: absent}}")
    return lines


def oci_new_vnics(pods: object, cluster: str, vnics: Mapping[str, Mapping[str, Any]]) -> list[dict[str, Any]]:
    """Return the option `attachments` of `cloudvip.ha.oci_vnic_attachment` for PODs for which a node has no VNIC."""
    wanted: dict[tuple[str, str], dict[str, Any]] = {}
    for pod in _new_pods(pods, cluster, vnics):
        for node, fact in vnics.items():
            if any(Port.from_fact(vnic).network_of(pod.address) for vnic in fact["vnics"]):
                continue
            attachment = _attachment(fact["instance_id"], str(pod.subnet_id), cluster, pod.name, node, "present")
            if pod.address.version == 4:
                attachment["vip"] = str(pod.address)
            wanted.setdefault((node, str(pod.subnet_id)), attachment)
    return list(wanted.values())


def oci_new_addresses(pods: object, cluster: str, vnics: Mapping[str, Mapping[str, Any]]) -> list[dict[str, Any]]:
    """Return the option `private_ips` of `cloudvip.ha.oci_private_ip` for PODs for which a node has no VNIC."""
    lacking = {attachment["subnet_id"] for attachment in oci_new_vnics(pods, cluster, vnics)}
    return [
        {
            "address": str(pod.address),
            "subnet_id": pod.subnet_id,
            "vnic_ids": [
                vnic["vnic_id"]
                for fact in vnics.values()
                for vnic in fact["vnics"]
                if Port.from_fact(vnic).network_of(pod.address)
            ],
            "display_name": pod.display_name,
            "tags": dict(pod.tags),
            "label": f"cloudvip_pods ({pod.name}).address",
        }
        for pod in _new_pods(pods, cluster, vnics)
        if pod.subnet_id in lacking
    ]


def _new_pods(pods: object, cluster: str, nodes: Iterable[str]) -> list[Vip]:
    try:
        return new_pods(pods, cluster, list(nodes))
    except ModelError as error:
        raise RefusalError(str(error)) from error


def oci_old_vnics(model: Mapping[str, Any], vnics: Mapping[str, Mapping[str, Any]]) -> list[dict[str, Any]]:
    """Return the option `attachments` of `cloudvip.ha.oci_vnic_attachment` for the VNICs of absent PODs."""
    used = {b["vnic_id"] for vip in _vips(model, "present") for b in vip["bindings"].values()}
    unwanted = {
        (node, vip["subnet_id"]): _attachment(
            vnics[node]["instance_id"], vip["subnet_id"], model["cluster"], vip["name"], node, "absent"
        )
        for vip in _vips(model, "absent")
        if vip["subnet_id"] is not None
        for node, binding in vip["bindings"].items()
        if binding["vnic_id"] not in used
    }
    return list(unwanted.values())


def _attachment(instance_id: str, subnet_id: str, cluster: str, pod: str, node: str, state: str) -> dict[str, Any]:
    return {
        "instance_id": instance_id,
        "subnet_id": subnet_id,
        # PODs in the same subnet share a VNIC, which has the name of the first one.
        "display_name": f"{cluster}-{subnet_id[-8:]}",
        "state": state,
        "label": f"cloudvip_pods ({pod}) on {node}",
    }


def _vips(model: Mapping[str, Any], state: str | None = None) -> list[Mapping[str, Any]]:
    vips = [vip for group in model["groups"] for vip in group["vips"]] + list(model["absent"])
    return [vip for vip in vips if state in (None, vip["state"])]


def _object_id(vip: Mapping[str, Any], private_ips: Mapping[str, Mapping[str, Any]]) -> str | None:
    """Return the OCID of the VIP's private IP, or None if it does not exist (yet) or belongs to somebody else."""
    found = private_ips.get(vip["address"]) or {}
    mine = [None, *(binding["vnic_id"] for binding in vip["bindings"].values())]
    return found.get("id") if found.get("vnic_id") in mine else None


def oci_forwarding_vnics(model: Mapping[str, Any]) -> list[str]:
    """Return the VNICs that must forward packets: those that can carry a router's VIPs, on every node."""
    if not model["router"]:
        return []
    return sorted({b["vnic_id"] for vip in _vips(model, "present") for b in vip["bindings"].values()})


def oci_statements(
    dynamic_group_id: str | None,
    compartment_id: str,
    features: Iterable[str] = ("move",),
    whole_verbs: bool = False,
    tag: str = "",
) -> list[str]:
    """Return the policy statements that permit the nodes to do what the features need, and nothing else."""
    wanted = set(features)
    if not wanted <= FEATURES.keys():
        unknown = sorted(wanted - FEATURES.keys())
        raise RefusalError(f"features = {unknown}: expected some of {sorted(FEATURES)}")
    # In check mode, a new group has no OCID.
    group = dynamic_group_id or "(known when the dynamic group exists)"
    return statements(group, compartment_id, wanted, whole_verbs, tag)


def oci_permissions(features: Iterable[str]) -> list[str]:
    """Return the permissions that the features need, without duplicates."""
    return list(dict.fromkeys(p for f in features for needed in FEATURES[f].values() for p in needed))


def oci_is_own(found: Mapping[str, Any], description: str) -> bool:
    """Tell whether the role may change a dynamic group or a policy."""
    return is_own(found, description)


def oci_foreign_group(
    found: Mapping[str, Any], name: str, description: str, instances: Mapping[str, str], compartment_id: str
) -> list[str]:
    """Say why a cluster cannot use a dynamic group that somebody else has made."""
    return group_problems(found, name, description, instances, compartment_id)


def oci_foreign_policy(missing: Iterable[str], name: str, statements: Iterable[str]) -> list[str]:
    """Say why a cluster cannot use a policy that somebody else has made."""
    return policy_problems(name, statements, list(missing))


def oci_foreign_members(diff: Mapping[str, Mapping[str, Any]], name: str) -> list[str]:
    """List the members that a network security group of somebody else would lose."""
    return security_problems(name, diff["before"], diff["after"])


def oci_foreign_routes(
    model: Mapping[str, Any],
    private_ips: Mapping[str, Mapping[str, Any]],
    tables: Mapping[str, Mapping[str, Mapping[str, Any]]],
) -> list[str]:
    """List the route rules of somebody else that a VIP would replace."""
    return route_problems(_vips(model), private_ips, tables)


def oci_shared_addresses(hosts: Iterable[str], hostvars: Mapping[str, Mapping[str, Any]]) -> list[str]:
    """List the addresses that two clusters of a run both want to use."""
    return shared_addresses(hosts, hostvars, "__oci_planned", "private_ips")


def oci_features(model: Mapping[str, Any]) -> list[str]:
    """Return the features for which the nodes need permissions, for `oci_statements`."""
    versions = {ip_address(vip["address"]).version for vip in _vips(model)}
    # A policy needs a statement, even if the cluster has no VIP.
    wanted = {"notify": "topic" in model.get("notify", ()), "fence": model.get("fencing") == "oci"}
    features = ["move"] * (versions != {6}) + ["ipv6"] * (6 in versions)
    return features + [name for name, needed in wanted.items() if needed]


def oci_peer_rules(engine: str) -> list[dict[str, Any]]:
    """Return the option `rules` of `cloudvip.ha.oci_network_security_group` for a cluster of this engine."""
    return peer_rules(ENGINES[engine].traffic)


def oci_old_rules(rules: Iterable[Mapping[str, Any]], engine: str) -> list[dict[str, Any]]:
    """Return the option `rules` of `cloudvip.ha.oci_network_security_group` that removes rules of other engines."""
    return old_rules(ENGINES[engine].traffic, rules)
