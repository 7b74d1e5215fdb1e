# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Check the settings for fencing in Oracle Cloud."""

from __future__ import annotations

import re

from ..._base.problems import Problems
from ..._base.settings import Settings
from ..._base.values import switch
from ..record import Tags, VariableLookup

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


def excess(settings: Settings, inputs: VariableLookup) -> list[str]:
    """Return a refusal if the policy would let the nodes stop instances that the inventory has not given them.

    A statement cannot name instances. It also covers future instances and the compartments below, so a list of today's
    instances would prove nothing.
    """
    has_iam = next((value for value in map(inputs, ("oci_iam", "cloudvip_oci_iam")) if value is not None), True)
    if settings.fencing != "oci" or settings.fencing_tag or switch(has_iam) is False:
        return []
    facts = filter(None, (settings.facts or {}).values())
    compartments = [inputs("oci_compartment_id"), *(fact.get("compartment_id") for fact in facts)]
    scope = "tenancy" if any(str(each).startswith("ocid1.tenancy.") for each in compartments) else "compartment"
    if settings.fencing_scope in (scope, "tenancy"):
        return []
    where = "the whole tenancy, as it is in the root compartment" if scope == "tenancy" else "its compartment"
    return [
        f"cloudvip_fencing = 'oci': every user of a node could stop every instance in {where}: expected your "
        "consent. Give the nodes a compartment of their own, and write cloudvip_fencing_scope: compartment. Or, if "
        f"you accept that permission, leave them where they are, and write cloudvip_fencing_scope: {scope}"
    ]
