# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""Check how a cluster switches off silent nodes, and say what the other parts need for that."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from typing import Any

from .._fencing import CREATE
from .._problems import Problems
from .settings import Settings
from .vips import Vip

# A defined tag, as policies name it. A quote would end the value in the statement.
TAG = re.compile(r"([A-Za-z0-9_-]+)\.([A-Za-z0-9_-]+)=([^'\"{},]+)")
# The clouds that can switch off a node.
NAMES = {"oci": "Oracle Cloud", "openstack": "OpenStack"}
# Oracle Cloud permits 10 free-form tags. One names the cluster, and one decides which node of a pair fences the other.
_OWN_TAGS = 8


def check_fencing(settings: Settings, problems: Problems) -> None:
    """Report a fencing that the cluster cannot have."""
    wanted, tag, cloud = settings.fencing, settings.fencing_tag, settings.fencing_cloud
    if tag and wanted != "oci":
        problems.add("cloudvip_fencing_tag", tag, "cloudvip_fencing: oci beside it, or no tag")
    if cloud and wanted != "openstack":
        problems.add("cloudvip_fencing_cloud", cloud, "cloudvip_fencing: openstack beside it, or no such line")
    if wanted not in NAMES:
        return
    if settings.cloud != wanted:
        problems.add(
            "cloudvip_fencing",
            wanted,
            f"none, as the cluster is not in {NAMES[wanted]} (cloudvip_cloud = {settings.cloud!r})",
        )
    if settings.engine != "pacemaker":
        problems.add("cloudvip_fencing", wanted, "none, as only Pacemaker fences; or cloudvip_engine: pacemaker")
    if tag and not TAG.fullmatch(str(tag)):
        problems.add("cloudvip_fencing_tag", tag, "a defined tag that all nodes have, such as operations.cluster=web")
    if wanted == "openstack":
        if not cloud:
            expected = "the cloud of clouds.yaml with the credential that the nodes get to switch each other off"
            problems.add("cloudvip_fencing_cloud", None, f"{expected}. {CREATE}")
        for node, fact in (settings.vnics or {}).items():
            if fact and not fact.get("instance_id"):
                problems.say(
                    f"cloudvip_fencing = 'openstack': expected {node} to know which server it is, from the metadata "
                    "service, a config drive or its firmware"
                )


def check_tie_break(settings: Settings, vips: Sequence[Vip], problems: Problems) -> None:
    """Report a pair in Oracle Cloud that has no VIP with room for the tag that decides which node fences."""
    present = [vip for vip in vips if vip.state == "present"]
    is_needed = settings.fencing == "oci" and len(settings.nodes) == 2 and not settings.quorum_device
    if is_needed and present and all(len(vip.tags) > _OWN_TAGS for vip in present):
        problems.say(
            f"cloudvip_fencing = 'oci': expected a VIP with at most {_OWN_TAGS} tags, as two nodes use a tag of a VIP "
            f"to decide which one fences the other, and the cloud permits 10. {present[0].name} has "
            f"{len(present[0].tags)}: remove some, in the inventory and in the cloud"
        )


def fencing(settings: Settings) -> dict[str, Any]:
    """Return what the model says about fencing: the instance of each node, and the tag that they all have."""
    if settings.fencing == "none":
        return {"fencing": "none"}
    facts: Mapping[str, Any] = settings.vnics or {}
    instances = {node: (facts.get(node) or {}).get("instance_id", "") for node in settings.nodes}
    return {"fencing": settings.fencing, "instances": instances, "fencing_tag": str(settings.fencing_tag or "")}
