# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Report the allowed address pairs and security groups that the nodes' ports lack in OpenStack."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ..._base.settings import Settings
from ..._base.types import Model
from ..._model import build_bindings_only

NodeFacts = Mapping[str, Mapping[str, Any]]


def partial_model(vips: object, cluster: str, engine: str, facts: NodeFacts) -> Model:
    """Build a partial model from the facts of the reachable nodes only."""
    return build_bindings_only(
        vips, Settings(cluster=cluster, nodes=list(facts), engine=engine, cloud="openstack", facts=facts)
    )


def openstack_failures(
    pairs: Mapping[str, Any], security: Mapping[str, Any], vnics: NodeFacts
) -> dict[str, list[dict[str, Any]]]:
    """Return each node's missing address pairs and security group, as failures in the format of `cloudvip doctor`."""
    failures: dict[str, list[dict[str, Any]]] = {node: [] for node in vnics}
    # An API error concerns no single node, so it is reported under the first node.
    unknown = list(dict.fromkeys(found["msg"] for found in (pairs, security) if found.get("msg")))
    failures[next(iter(vnics))] += [_failure("OpenStack", text, "") for text in unknown]
    lacking = []
    for port_id, port in pairs.get("ports", {}).items():
        text = f"Neutron drops what this node sends from it: its port {port_id} has no allowed address pair for it"
        lacking += [(port, address, text) for address in port["added"]]
    for port_id, port in security.get("joined", {}).items():
        text = f"this node's port {port_id} is not in it, so other nodes may not reach the node"
        lacking.append((port, "security group", text))
    for port, subject, text in lacking:
        for node, fact in vnics.items():
            if _is_of(port, fact):
                failures[node].append(_failure(subject, text, "run the site playbook"))
    return failures


def _is_of(port: Mapping[str, Any], fact: Mapping[str, Any]) -> bool:
    """Return whether a Neutron port belongs to a node. Without the node's instance ID, only addresses are compared."""
    own = {interface["private_ip"] for interface in fact.get("vnics", [])}
    return fact.get("instance_id") in ("", port["instance_id"]) and not own.isdisjoint(port["addresses"])


def _failure(subject: str, text: str, remedy: str) -> dict[str, Any]:
    return {"subject": subject, "text": text, "remedy": remedy, "permissions": []}
