# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Build the fact `cloudvip_status`, a cluster's verdict as data for the user's plays."""

from __future__ import annotations

from typing import TypedDict

from .statuses import ClusterStatuses
from .verdict import ClusterVerdict, untested_traffic


class VipFact(TypedDict):
    """Where one VIP is."""

    address: str
    group: str
    holder: str | None
    public_ip: str | None
    pending: str | None


class StatusFact(TypedDict):
    """The value of `cloudvip_status`."""

    well: bool
    problems: list[str]
    vips: dict[str, VipFact]


def status_fact(verdict: ClusterVerdict) -> StatusFact:
    """Return the fact for the nodes of a cluster. It is `well` exactly if status.yml says that all is well."""
    if verdict.fails(strict=True):
        problems = [problem.text for problem in verdict.problems] or [verdict.result]
    else:
        problems = list(filter(None, [untested_traffic([verdict.cluster])]))
    return {"well": not problems, "problems": problems, "vips": _vips(verdict.cluster)}


def unchecked_fact(reason: str) -> StatusFact:
    """Return the fact for the nodes of a cluster that the run has not judged."""
    return {"well": False, "problems": [reason], "vips": {}}


def _vips(cluster: ClusterStatuses) -> dict[str, VipFact]:
    found: dict[str, VipFact] = {}
    holders: dict[str, list[str]] = {}
    for node, status in cluster.statuses.items():
        for group, vip in ((name, vip) for name, each in status["groups"].items() for vip in each["vips"]):
            name = vip["name"]
            address = vip["address"]
            claimed = holders.setdefault(name, [])
            claimed += [node] if vip["claimed"] and not vip.get("gone") else []
            found[name] = {
                "address": address,
                "group": group,
                "holder": claimed[0] if len(claimed) == 1 else None,
                "public_ip": cluster.public.get(address),
                "pending": vip["pending"] or (found[name]["pending"] if name in found else None),
            }
    return found
