# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Support changing a cluster while some nodes are down, using the facts that the other nodes have stored about them."""

from __future__ import annotations

import re
from collections.abc import Container, Iterable, Mapping, Sequence
from ipaddress import ip_network
from typing import Any

from .._base.problems import Problems, RefusalError, suggest
from .._engines import engine_of

# The keys of a node's `cloudvip_vnic` fact that are stored on its peers. Only stable ones, to keep runs idempotent.
_NODE_KEYS = ("instance_id", "tenancy_id", "compartment_id", "region", "realm_domain", "availability_domain")
_INTERFACE_KEYS = (
    "vnic_id",
    "mac",
    "private_ip",
    "subnet_cidr",
    "ipv6_subnet_cidr",
    "virtual_router_ip",
    "ipv6_virtual_router_ip",
    "interface",
)
# Stand-ins for the keys that are not stored. They only affect the absent node's own configuration, which the run does
# not write.
_UNKNOWN = {
    "addressed": True,
    "network_file": None,
    "permanent": True,
    "owned": False,
    "table": None,
    "way_out": True,
}

VARIABLE = "cloudvip_absent_nodes"


def member_facts(
    facts: Mapping[str, Mapping[str, Any] | None] | None, leaving: Container[str] = ()
) -> dict[str, dict[str, Any]]:
    """Return the facts about all cluster members that each node stores, for runs in which a member is down.

    :param facts: node -> its ``cloudvip_vnic`` fact
    :param leaving: the VNICs that this run may detach, after it has written the nodes' configuration
    """
    return {
        str(node): {
            **{key: fact[key] for key in _NODE_KEYS if key in fact},
            "vnics": [_remembered(interface) for interface in fact["vnics"] if interface["vnic_id"] not in leaving],
        }
        for node, fact in (facts or {}).items()
        if fact
    }


def _remembered(interface: Mapping[str, Any]) -> dict[str, Any]:
    optional = (key for key in ("other_addresses", "routed_networks", "further_cidrs") if key in interface)
    return {key: interface.get(key) for key in (*_INTERFACE_KEYS, *optional)}


def list_problems(nodes: Sequence[str], absent: Sequence[str], known: Iterable[str]) -> list[str]:
    """Validate ``cloudvip_absent_nodes`` before any node is contacted, and return the errors.

    :param nodes: the nodes of a cluster
    :param known: the nodes of all clusters, because one list of absent nodes may cover several clusters
    """
    problems = Problems()
    known = list(known)
    for name in absent:
        if name not in known:
            problems.add(VARIABLE, name, f"one of {', '.join(known)}{suggest(name, known)}")
    if nodes and not set(nodes) - set(absent):
        expectation = "at least one node that is up; a cluster without any cannot be changed"
        problems.add(VARIABLE, ", ".join(absent), expectation)
    return problems.messages


def stored_facts(
    nodes: Sequence[str],
    absent: Sequence[str],
    hostvars: Mapping[str, Mapping[str, Any]],
    pods: Sequence[tuple[str, Any]],
    engine: str,
) -> tuple[dict[str, dict[str, Any]], list[str]]:
    """Return the absent nodes' ``cloudvip_vnic`` facts as stored on their peers, and the reasons to refuse the run.

    :param pods: the name and the address of each VIP that needs an interface of its own
    """
    problems = Problems()
    present = {node: _fact(hostvars[node]) for node in nodes if node not in absent}
    facts: dict[str, dict[str, Any]] = {}
    for node in (node for node in nodes if node in absent):
        units = (hostvars[node].get("__node_identity") or {}).get("engines", "")
        if running := re.findall(r"^([\w-]+)\.service", units, re.MULTILINE):
            problems.add(
                VARIABLE,
                node,
                f"a node that is down; {node} answers and runs {' and '.join(running)}, so it could take over VIPs as "
                "they were before this run. Take it out of the list, or else stop the engine there: "
                f"systemctl disable --now {' '.join(running)}",
            )
            continue
        peer_fact = next((fact for fact in present.values() if node in fact.get("site", {}).get("members", {})), None)
        if peer_fact is None:
            problems.add(
                VARIABLE,
                node,
                f"a node that {' or '.join(present)} remembers from an earlier run. If {node} is new, take it out of "
                "hosts.yml until it is up; if it belongs to the cluster already, bring it back",
            )
            continue
        kept = peer_fact["site"]["members"][node]
        facts[node] = {
            **kept,
            "vnics": [{**interface, **_UNKNOWN} for interface in kept["vnics"]],
            "network_managers": [],
            "applied_model": peer_fact.get("applied_model", ""),
            "site": peer_fact["site"],
        }
        for name, address in pods:
            blocks = (
                block for each in kept["vnics"] for block in (each["subnet_cidr"], *each.get("further_cidrs", ()))
            )
            if not any(address in ip_network(block) for block in blocks):
                problems.add(
                    f"cloudvip_pods ({name})",
                    str(address),
                    f"no new POD while {node} is absent, which has no VNIC there",
                )
    former = {fact["site"]["engine"] for fact in present.values() if fact.get("site", {}).get("engine")}
    if facts and former - {engine}:
        problems.add(
            "cloudvip_engine",
            engine,
            f"'{former.pop()}', as the cluster has: {', '.join(facts)} would come back with the old engine. Change it "
            "when all nodes are up",
        )
    return facts, problems.messages


def dropped_peers(
    present: Sequence[str], hostvars: Mapping[str, Mapping[str, Any]], known: Iterable[str]
) -> dict[str, str]:
    """Return name -> address of the keepalived peers that the nodes still have configured, but the inventory has lost.

    :param known: nodes to ignore, because they are missing for a known reason
    """
    # A node that did not answer has no facts.
    facts = [fact for node in present if (fact := _fact(hostvars[node]))]
    current = {interface["private_ip"] for fact in facts for interface in fact["vnics"]}
    known = set(known)
    return {
        node: address
        for fact in facts
        if engine_of(fact.get("site", {})).has_virtual_routers
        for node, address in fact["site"]["addresses"].items()
        if node not in known and address not in current
        if not (node in present and is_same_machine(node, _fact(hostvars[node]), fact["site"]))
    }


def is_same_machine(node: str, fact: Mapping[str, Any], site: Mapping[str, Any]) -> bool:
    """Return whether a fact has the instance ID that the `site` configuration has stored for this node name."""
    remembered = site.get("members", {}).get(node, {}).get("instance_id")
    return bool(remembered) and remembered == fact.get("instance_id")


def check_former(cluster: str, nodes: Mapping[str, str], running: Sequence[str]) -> None:
    """Refuse to drop a node that still runs keepalived: without its peers' advertisements it would become master.

    :param nodes: the result of `dropped_peers`
    :param running: the addresses at which keepalived runs
    """
    refusals = [
        f"Nothing was touched in cluster {cluster}. The inventory does not have its node {node} at {address} any more, "
        "but keepalived still runs there and would go on to claim the VIPs. Switch the machine off, or put it back "
        f"into the cluster in hosts.yml and run playbooks/remove_node.yml with -e cloudvip_removed_node={node}."
        for node, address in nodes.items()
        if address in running
    ]
    if refusals:
        raise RefusalError("\n".join(refusals))


def _fact(variables: Mapping[str, Any]) -> Mapping[str, Any]:
    found: Mapping[str, Any] = (variables.get("ansible_facts") or {}).get("cloudvip_vnic") or {}
    return found
