# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""Decide from the surveys of a cluster's nodes which roles a run plays."""

from __future__ import annotations

from collections.abc import Mapping

from .._base.types import Model
from .._reports.answers import Cluster
from .._reports.nodes import vip_unsettled
from .._reports.verdict import judge
from .survey import PREPARING, Survey, roles_of


def roles_with_work(model: Model, surveys: Mapping[str, Survey]) -> list[str]:
    """Return the roles to play: none for a cluster that is as the inventory says, and well."""
    if not any(survey["work"] for survey in surveys.values()):
        return [] if _is_well(model, surveys) else roles_of(model)
    busy = {role for survey in surveys.values() for role in (*survey["work"], *survey["outdated"])}
    return [role for role in roles_of(model) if role in busy or role not in PREPARING]


def _is_well(model: Model, surveys: Mapping[str, Survey]) -> bool:
    cluster = Cluster(model["cluster"], list(model["nodes"]))
    for node, survey in surveys.items():
        cluster.take(node, survey["answer"])
    has_warnings = any(status.get("warnings") for status in cluster.statuses.values())
    differences = (vip_unsettled(status, model, node) for node, status in cluster.statuses.items())
    return not (judge(cluster).fails(strict=True) or has_warnings or any(differences))


def placement_warnings(cluster: str, facts: Mapping[str, Mapping[str, object]]) -> list[str]:
    """Warn of nodes that may all be on one machine of the cloud. `facts` has the fact `cloudvip_vnic` of each."""
    places = {(fact.get("availability_domain"), fact.get("fault_domain")) for fact in facts.values()}
    return [
        f"All nodes of cluster {cluster} are in {domain} of {zone}, so one failure of hardware can stop them all. "
        "Move a standby to another fault domain."
        for zone, domain in places
        if domain and len(places) == 1
    ]
