# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""Check the settings for fencing in Oracle Cloud."""

from __future__ import annotations

import re

from ..._base.problems import Problems
from ..._base.settings import Settings
from ..record import Tags

# A defined tag, as policies name it. A quote would end the value in the statement.
TAG = re.compile(r"([A-Za-z0-9_-]+)\.([A-Za-z0-9_-]+)=([^'\"{},]+)")
# Oracle Cloud permits 10 free-form tags. One names the cluster, and one decides which node of a pair fences the other.
_OWN_TAGS = 8


def check(settings: Settings, tags: Tags, problems: Problems) -> None:
    """Report a wrong tag, and a pair that has no VIP with room for the tag that decides which node fences."""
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
        problems.say(
            f"cloudvip_fencing = 'oci': expected a VIP with at most {_OWN_TAGS} tags, as two nodes use a tag of a VIP "
            f"to decide which one fences the other, and the cloud permits 10. {name} has "
            f"{len(own)}: remove some, in the inventory and in the cloud"
        )
