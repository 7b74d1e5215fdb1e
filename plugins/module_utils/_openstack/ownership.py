# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Read and write the ownership marks on Neutron objects.

Tags record which cluster uses an object, but users set these tags too. Only an object that the cluster created repeats
them in its description. On an object that the user brought, extra tags record the original state.
"""

from __future__ import annotations

from collections.abc import Iterable
from functools import partial

from .._cloud.ownership import CLUSTER_TAG, Mark
from .._cloud.steps import Step
from .neutron import Neutron
from .resources import BROUGHT, Tagged

_OURS = "cloudvip-"
CLUSTER = f"{CLUSTER_TAG}="
VIP = "cloudvip-vip="
# Tag prefixes for restoring an object that the user brought: _HAD records a cluster or VIP tag that the object already
# had, and _ADDED records a tag that was added from the inventory.
_HAD = "cloudvip-had="
_ADDED = "cloudvip-added="


def marks(cluster: str, vip: str | None = None) -> tuple[str, ...]:
    """Return the ownership tags for a cluster's object, including the VIP's tag if `vip` is given."""
    return (f"{CLUSTER}{cluster}", *([f"{VIP}{vip}"] if vip else []))


def value(found: Tagged, prefix: str) -> str | None:
    """Return the text after `prefix` in an object's tags, or else in its description (new objects have no tags)."""
    return next(iter(values((*found.tags, *found.description.split()), prefix)), None)


def values(tags: Iterable[str], prefix: str) -> list[str]:
    """Return the text after `prefix` for each tag that starts with it."""
    return [tag.removeprefix(prefix) for tag in tags if tag.startswith(prefix)]


def is_made(found: Tagged) -> bool:
    """Return whether the cluster created an object, which its description then records."""
    return f"{CLUSTER}{value(found, CLUSTER)}" in found.description.split()


def mark_of(found: Tagged) -> Mark | None:
    """Return the ownership mark of a port or floating IP. None if it is untagged, or only the user has tagged it."""
    cluster = value(found, CLUSTER)
    return Mark(cluster, is_made(found)) if cluster and (is_made(found) or BROUGHT in found.tags) else None


def with_marks(found: Tagged, *more: str) -> set[str]:
    """Return an object's tags plus `more`, without any previous VIP tag.

    On an object that the user brought, also add the tags that record how to restore the original tags.
    """
    tags = {*more, *(tag for tag in found.tags if not tag.startswith(VIP))}
    if tags == set(found.tags) or is_made(found):
        return tags
    had = () if BROUGHT in found.tags else [tag for tag in found.tags if tag.startswith((CLUSTER, VIP))]
    added = [tag for tag in more if tag not in found.tags and not tag.startswith(_OURS)]
    return {*tags, BROUGHT, *(_HAD + tag for tag in had), *(_ADDED + tag for tag in added)}


def tag_steps(neutron: Neutron, subject: str, found: Tagged, tags: Iterable[str]) -> list[Step]:
    """Return a list with the step that sets an object's tags to exactly `tags`; empty if nothing differs."""
    old = set(found.tags)
    new = set(tags)
    apply = partial(neutron.retag, found, new - old, old - new)
    return (
        [] if old == new else [Step(f"the tags of {subject}", sorted(old), sorted(new), apply, affects_service=False)]
    )


def unmark_steps(neutron: Neutron, subject: str, found: Tagged) -> list[Step]:
    """Return the steps that remove the cluster's tags and description from an object, and restore its original tags."""
    kept = [tag for tag in found.tags if not tag.startswith(_OURS) and _ADDED + tag not in found.tags]
    clear = Step(f"the description of {subject}", found.description, None, partial(neutron.clear_description, found))
    tags = tag_steps(neutron, subject, found, [*kept, *values(found.tags, _HAD)])
    return [clear, *tags] if is_made(found) else tags
