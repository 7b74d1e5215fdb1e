# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""A cluster's mark in Oracle Cloud is one free-form tag, because an object can have only ten."""

from __future__ import annotations

from collections.abc import Mapping

from .._cloud.ownership import CLUSTER_TAG, Mark

BROUGHT_TAG = "cloudvip-brought"
MOST_TAGS = 10


def mark_of(tags: Mapping[str, str]) -> Mark | None:
    """Return the mark among the tags of an object. Its value is the cluster's name, and then the details."""
    for key in (CLUSTER_TAG, BROUGHT_TAG):
        if words := tags.get(key, "").split():
            return Mark(words[0], key == CLUSTER_TAG, tuple(words[1:]))
    return None


def marked(tags: Mapping[str, str], mark: Mark | None) -> dict[str, str]:
    """Return the tags with this mark in place of any other. An object without room for it counts as brought."""
    others = {key: value for key, value in tags.items() if key not in (CLUSTER_TAG, BROUGHT_TAG)}
    if mark is None or len(others) >= MOST_TAGS:
        return others
    return {**others, CLUSTER_TAG if mark.is_made else BROUGHT_TAG: " ".join([mark.cluster, *mark.details])}
