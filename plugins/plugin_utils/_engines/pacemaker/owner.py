# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""Decide from the result of ``pacemaker_info`` whether this role or somebody else has set up a node's cluster."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import Any

from . import corosync

Look = Mapping[str, Any]

# Identifies a corosync.conf from older versions of the role, which wrote this comment and no marker.
_FORMER_MARK = "A node that dies silently is given up after token + consensus"
_DAEMONS = ("corosync", "pacemaker")
_ADDRESS = re.compile(r"^[^#\n]*\b(?:ring\d_addr|bindnetaddr|memberaddr|mcastaddr)\b[^:=\n]*[:=]\s*(\S+)", re.MULTILINE)
_LOOPBACK = re.compile(r"127\.[\d.]+|::1|localhost")


def is_marked(look: Look, mark: str) -> bool:
    """Return whether the node's ``corosync.conf`` has the marker that shows that the role has written it."""
    return mark in look["conf"] or _FORMER_MARK in look["conf"]


def is_own(look: Look, mark: str, cluster: str) -> bool:
    """Return whether the role has built the node's cluster.

    pcs drops all comments, including the marker, from a file that it edits, so VIP groups in the CIB count as proof
    too. But a stale CIB stays on disk after an engine change, so Pacemaker must also be in use, or the cluster's name
    must match.
    """
    if is_marked(look, mark):
        return True
    has_vips = any(r["id"].startswith("cloudvip-") and r["agent"] == "ocf:cloudvip:vips" for r in look["resources"])
    return has_vips and (_is_at_work(look, "pacemaker") or corosync.cluster_name(look["conf"]) == cluster)


def refusals(looks: Mapping[str, Look], mark: str, cluster: str) -> Iterator[str]:
    """Yield a refusal, with advice, for each active cluster on the nodes that this role did not build."""
    found: dict[str, list[str]] = {}
    for node, look in looks.items():
        if not is_own(look, mark, cluster) and _is_in_use(look):
            found.setdefault(_described(look), []).append(node)
    for described, nodes in found.items():
        yield (
            f"cloudvip_engine = 'pacemaker': expected nodes without a cluster of somebody else, but {', '.join(nodes)} "
            f"{'is' if len(nodes) == 1 else 'are'} in {described}. The run would replace it. Nothing was touched.\n"
            "- To keep that cluster, as a Proxmox host must, set cloudvip_engine: keepalived, which leaves corosync "
            "and Pacemaker alone.\n"
            "- To replace it, see docs/operations.md, 'Take over VIPs that are served already'."
        )


def _is_at_work(look: Look, daemon: str) -> bool:
    service = look["services"][daemon]
    return service["state"] in ("active", "activating", "reloading") or bool(service["enabled"] and look["conf"])


def _is_in_use(look: Look) -> bool:
    """Return whether the node has a real, active cluster, and not just Debian's default: one idle node at 127.0.0.1."""
    return any(_is_at_work(look, daemon) for daemon in _DAEMONS) and bool(_addresses(look) or look["resources"])


def _addresses(look: Look) -> list[str]:
    found = _ADDRESS.findall(look["running"]) + _ADDRESS.findall(look["conf"])
    return sorted({address for address in found if not _LOOPBACK.fullmatch(address)})


def _described(look: Look) -> str:
    name = corosync.cluster_name(look["conf"])
    runs = any(look["services"][daemon]["state"] == "active" for daemon in _DAEMONS)
    facts = ["it runs" if runs else "it starts at boot"]
    if addresses := _addresses(look):
        facts.append(f"members: {', '.join(addresses)}")
    if look["resources"]:
        facts.append(f"Pacemaker's resources: {', '.join(resource['id'] for resource in look['resources'])}")
    which = f"the corosync cluster '{name}'" if name else "a corosync cluster"
    return f"{which} ({'; '.join(facts)})"
