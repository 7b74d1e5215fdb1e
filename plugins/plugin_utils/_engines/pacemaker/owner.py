# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Decide from the result of ``pacemaker_info`` whether this role or somebody else has set up a node's cluster."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import Any

from ....module_utils._migrations import COROSYNC_MARK
from . import corosync

NodeState = Mapping[str, Any]

_DAEMONS = ("corosync", "pacemaker")
_ADDRESS = re.compile(r"^[^#\n]*\b(?:ring\d_addr|bindnetaddr|memberaddr|mcastaddr)\b[^:=\n]*[:=]\s*(\S+)", re.MULTILINE)
_LOOPBACK = re.compile(r"127\.[\d.]+|::1|localhost")


def is_marked(state: NodeState, mark: str) -> bool:
    """Return whether the node's ``corosync.conf`` has the marker that shows that the role has written it."""
    return mark in state["conf"] or COROSYNC_MARK in state["conf"]


def is_own(state: NodeState, mark: str, cluster: str) -> bool:
    """Return whether the role has built the node's cluster.

    pcs drops all comments, including the marker, from a file that it edits, so VIP groups in the CIB count as proof
    too. But a stale CIB stays on disk after an engine change, so Pacemaker must also be in use, or the cluster's name
    must match. A resource without a revision is one that the owner of an existing cluster has created.
    """
    if is_marked(state, mark):
        return True
    has_vips = any(
        each["id"].startswith("cloudvip-") and each["agent"] == "ocf:cloudvip:vips" and each.get("revision") != ""
        for each in state["resources"]
    )
    return has_vips and (_is_active(state, "pacemaker") or corosync.cluster_name(state["conf"]) == cluster)


def refusals(states: Mapping[str, NodeState], mark: str, cluster: str) -> Iterator[str]:
    """Yield a refusal, with advice, for each active cluster on the nodes that this role did not build."""
    found: dict[str, list[str]] = {}
    for node, state in states.items():
        if not is_own(state, mark, cluster) and _is_in_use(state):
            found.setdefault(_described(state), []).append(node)
    for described, nodes in found.items():
        yield (
            f"cloudvip_engine = 'pacemaker': expected nodes without a cluster of somebody else, but {', '.join(nodes)} "
            f"{'is' if len(nodes) == 1 else 'are'} in {described}. The run would replace it. Nothing was touched.\n"
            "- To serve the VIPs in that cluster, set cloudvip_engine: existing_pacemaker, and see "
            "docs/existing-pacemaker.md.\n"
            "- To keep that cluster, as a Proxmox host must, set cloudvip_engine: keepalived, which leaves corosync "
            "and Pacemaker alone.\n"
            "- To replace it, see docs/operations.md, 'Take over VIPs that are served already'."
        )


def _is_active(state: NodeState, daemon: str) -> bool:
    service = state["services"][daemon]
    return service["state"] in ("active", "activating", "reloading") or bool(service["enabled"] and state["conf"])


def _is_in_use(state: NodeState) -> bool:
    """Return whether the node has a real, active cluster, and not just Debian's default: one idle node at 127.0.0.1."""
    return any(_is_active(state, daemon) for daemon in _DAEMONS) and bool(_addresses(state) or state["resources"])


def _addresses(state: NodeState) -> list[str]:
    found = _ADDRESS.findall(state["running"]) + _ADDRESS.findall(state["conf"])
    return sorted({address for address in found if not _LOOPBACK.fullmatch(address)})


def _described(state: NodeState) -> str:
    name = corosync.cluster_name(state["conf"])
    runs = any(state["services"][daemon]["state"] == "active" for daemon in _DAEMONS)
    facts = ["it runs" if runs else "it starts at boot"]
    if addresses := _addresses(state):
        facts.append(f"members: {', '.join(addresses)}")
    if state["resources"]:
        facts.append(f"Pacemaker's resources: {', '.join(resource['id'] for resource in state['resources'])}")
    which = f"the corosync cluster '{name}'" if name else "a corosync cluster"
    return f"{which} ({'; '.join(facts)})"
