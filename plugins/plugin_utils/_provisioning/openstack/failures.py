# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""Say what each node lacks in the cloud."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ..._base.settings import Settings
from ..._base.types import Model
from ..._model import build_part

Vnics = Mapping[str, Mapping[str, Any]]


def partial_model(vips: object, cluster: str, engine: str, vnics: Vnics) -> Model:
    """Return as much of the model as the nodes that answer allow."""
    return build_part(vips, Settings(cluster=cluster, nodes=list(vnics), engine=engine, cloud="openstack", vnics=vnics))


def openstack_failures(
    pairs: Mapping[str, Any], security: Mapping[str, Any], vnics: Vnics
) -> dict[str, list[dict[str, Any]]]:
    """Return what each node lacks in the cloud, in the form in which `cloudvip doctor` describes failures."""
    failures: dict[str, list[dict[str, Any]]] = {node: [] for node in vnics}
    # If the cloud cannot be asked, that is no problem of a single node. The first one reports it.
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
    """Tell whether a port is that of a node. Nodes that do not know their instance are found by their addresses."""
    own = {vnic["private_ip"] for vnic in fact.get("vnics", [])}
    return fact.get("instance_id") in ("", port["instance_id"]) and not own.isdisjoint(port["addresses"])


def _failure(subject: str, text: str, remedy: str) -> dict[str, Any]:
    return {"subject": subject, "text": text, "remedy": remedy, "permissions": []}
