# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""Decide whose corosync and Pacemaker a node has, from the result of the module ``pacemaker_info``."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import Any

from . import corosync

Look = Mapping[str, Any]

# Files from before the mark existed have this comment in its place.
_FORMER_MARK = "A node that dies silently is given up after token + consensus"
_DAEMONS = ("corosync", "pacemaker")
_ADDRESS = re.compile(r"^[^#\n]*\b(?:ring\d_addr|bindnetaddr|memberaddr|mcastaddr)\b[^:=\n]*[:=]\s*(\S+)", re.MULTILINE)
_LOOPBACK = re.compile(r"127\.[\d.]+|::1|localhost")


def is_marked(look: Look, mark: str) -> bool:
    """Tell whether the role has written the node's ``corosync.conf``."""
    return mark in look["conf"] or _FORMER_MARK in look["conf"]


def is_own(look: Look, mark: str, cluster: str) -> bool:
    """Tell whether the role has built the node's cluster.

    pcs drops all comments from a file that it changes, so VIP groups in the CIB are a proof too. But a CIB stays on
    disk after a change of the engine, and says nothing about a corosync that somebody has set up since.
    """
    if is_marked(look, mark):
        return True
    has_vips = any(r["id"].startswith("cloudvip-") and r["agent"] == "ocf:cloudvip:vips" for r in look["resources"])
    return has_vips and (_is_at_work(look, "pacemaker") or corosync.cluster_name(look["conf"]) == cluster)


def refusals(looks: Mapping[str, Look], mark: str, cluster: str) -> Iterator[str]:
    """Name each cluster of somebody else that is at work on the nodes, and say how to go on."""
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
    """Tell a cluster at work from the one that Debian's packages start: that has one node at 127.0.0.1, and no work."""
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
