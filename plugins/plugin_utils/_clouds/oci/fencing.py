# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""Check the settings for fencing in Oracle Cloud."""

from __future__ import annotations

import re

from ..._base.problems import Problems
from ..._base.settings import Settings
from ..record import Tags

# A defined tag as NAMESPACE.KEY=VALUE. The value excludes quotes, which would end it in the policy statement.
TAG = re.compile(r"([A-Za-z0-9_-]+)\.([A-Za-z0-9_-]+)=([^'\"{},]+)")
# The free-form tags left for the user. Oracle Cloud permits 10: one names the cluster, and one is the tie-breaker that
# decides which node of a pair fences the other.
_OWN_TAGS = 8


def check(settings: Settings, tags: Tags, problems: Problems) -> None:
    """Add a problem for an invalid fencing tag, and for a two-node cluster with no room for the tie-breaker tag."""
    tag = settings.fencing_tag
    if settings.fencing != "oci":
        if tag:
            problems.add("cloudvip_fencing_tag", tag, "cloudvip_fencing: oci beside it, or no tag")
        return
    if tag and not TAG.fullmatch(str(tag)):
        problems.add("cloudvip_fencing_tag", tag, "a defined tag that all nodes have, such as operations.cluster=web")
    needs_tie_break = len(settings.nodes) == 2 and not settings.quorum_device
    if needs_tie_break and tags and all(len(own) > _OWN_TAGS for own in tags.values()):
        name, own = next(iter(tags.items()))
        problems.add_message(
            f"cloudvip_fencing = 'oci': expected a VIP with at most {_OWN_TAGS} tags, as two nodes use a tag of a VIP "
            f"to decide which one fences the other, and the cloud permits 10. {name} has "
            f"{len(own)}: remove some, in the inventory and in the cloud"
        )
