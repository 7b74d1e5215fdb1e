# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Turn what earlier releases have left on a node, or report from it, into today's format.

Format 1 of config.json, up to release 0.8.0, has no key `format`, and each release has added keys to it. A setting that
its section `site` lacks is unknown. The files of releases that kept no record are recognised in `_record/marks.py`.
"""

from typing import Any, Dict, Iterable, List, Mapping

# A comment that identifies a corosync.conf from before the role wrote its marker.
COROSYNC_MARK = "A node that dies silently is given up after token + consensus"
# The id and the value of the property `maintenance-mode` with which 0.7.0 stops a cluster.
STOP_MODE = ("cloudvip-stopped", "true")


def config(stored: Dict[str, Any]) -> Dict[str, Any]:
    """Return the content of config.json in today's format. Release 0.1.0 has no `site`."""
    if "format" in stored:
        return stored
    return {"interfaces": [], "shared_interfaces": [], "groups": {}, "site": {}, "generation": {}, **stored}


def forwarding(site: Mapping[str, Any]) -> str:
    """Return the `forwarding` of a `site`. Before 0.3.0, routers forward everything, and 0.1.0 builds only routers."""
    stored = site.get("forwarding", "all" if site.get("router", True) else "routed")
    return "all" if stored == "kept" else str(stored)


def status(printed: Dict[str, Any]) -> Dict[str, Any]:
    """Complete the output of `cloudvip status --json`. Earlier agents list failed services only for the whole node."""
    failed = printed.get("failed_services")
    for group in printed.get("groups", {}).values() if failed else ():
        group.setdefault("failed_services", failed)
    return {"program_version": "0.1.0", **printed}


def has_missed(own: Mapping[str, Any], other: Mapping[str, Any]) -> bool:
    """Return whether a node without a generation has missed a change, by its status and another node's.

    Upgrading an unchanged cluster gives it generation 1. If nodes without a generation differ, either may be newer.
    """
    ours, theirs = (
        {name: group["revision"] for name, group in each["groups"].items() if group.get("revision")}
        for each in (own, other)
    )
    return bool(other.get("generation", {}).get("number", 0) > 1 or ours != theirs)


def ban_removals(groups: Iterable[str], nodes: List[str]) -> List[Dict[str, Any]]:
    """Return the `locations` that delete the bans of 0.4.0's agent on groups with services. They block a failover."""
    return [{"id": f"cloudvip-damping.{group}.{node}", "state": "absent"} for group in groups for node in nodes]
