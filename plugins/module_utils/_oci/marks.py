# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Store a cluster's ownership mark in a single free-form tag, because an OCI object can have only ten tags."""

from __future__ import annotations

from collections.abc import Mapping

from .._cloud.ownership import CLUSTER_TAG, Mark

BROUGHT_TAG = "cloudvip-brought"
MAX_TAGS = 10


def mark_of(tags: Mapping[str, str]) -> Mark | None:
    """Parse the ownership mark from an object's tags. The tag's value is the cluster's name, followed by details."""
    for key in (CLUSTER_TAG, BROUGHT_TAG):
        if words := tags.get(key, "").split():
            return Mark(words[0], key == CLUSTER_TAG, tuple(words[1:]))
    return None


def marked(tags: Mapping[str, str], mark: Mark | None) -> dict[str, str]:
    """Return `tags` with the ownership tag replaced by `mark`, or removed if `mark` is None.

    If the tag limit leaves no room, the object stays unmarked, and so counts as brought by the user.
    """
    others = {key: value for key, value in tags.items() if key not in (CLUSTER_TAG, BROUGHT_TAG)}
    if mark is None or len(others) >= MAX_TAGS:
        return others
    return {**others, CLUSTER_TAG if mark.is_made else BROUGHT_TAG: " ".join([mark.cluster, *mark.details])}
