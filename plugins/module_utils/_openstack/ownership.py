# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""The marks on Neutron's objects.

Tags say which cluster uses an object, and people set them too. Only what a cluster has made has them in its description
as well. On a brought object, more tags say how it was before.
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
# On a VIP's port or a group: the nodes' ports have tags that say what is the cluster's. Older versions set none.
NODES_TAGGED = "cloudvip-nodes=tagged"
# Before a mark that a brought object came with, and before a tag that it has from the inventory.
_HAD, _ADDED = "cloudvip-had=", "cloudvip-added="


def marks(cluster: str, vip: str | None = None) -> tuple[str, ...]:
    """Return the tags of an object that belongs to a cluster, or to one of its VIPs."""
    return (f"{CLUSTER}{cluster}", *([f"{VIP}{vip}"] if vip else []))


def value(found: Tagged, prefix: str) -> str | None:
    """Return what follows a prefix in a tag, or else in the description: a new object has no tags yet."""
    return next(iter(values((*found.tags, *found.description.split()), prefix)), None)


def values(tags: Iterable[str], prefix: str) -> list[str]:
    """Return what follows a prefix in each tag that has it."""
    return [tag.removeprefix(prefix) for tag in tags if tag.startswith(prefix)]


def is_made(found: Tagged) -> bool:
    """Tell whether the cluster that uses an object has made it."""
    return f"{CLUSTER}{value(found, CLUSTER)}" in found.description.split()


def mark_of(found: Tagged) -> Mark | None:
    """Return the mark of a port or a floating IP. Tags that only a person has set are none."""
    cluster = value(found, CLUSTER)
    return Mark(cluster, is_made(found)) if cluster and (is_made(found) or BROUGHT in found.tags) else None


def with_marks(found: Tagged, *more: str) -> set[str]:
    """Return the tags of an object with more of them, in which the mark of a VIP replaces that of another one."""
    tags = {*more, *(tag for tag in found.tags if not tag.startswith(VIP))}
    if tags == set(found.tags) or is_made(found):
        return tags
    had = () if BROUGHT in found.tags else [tag for tag in found.tags if tag.startswith((CLUSTER, VIP))]
    added = [tag for tag in more if tag not in found.tags and not tag.startswith(_OURS)]
    return {*tags, BROUGHT, *(_HAD + tag for tag in had), *(_ADDED + tag for tag in added)}


def tagging(neutron: Neutron, subject: str, found: Tagged, tags: Iterable[str]) -> list[Step]:
    """Return the step that gives an object these tags, unless it has them."""
    old, new = set(found.tags), set(tags)
    take = partial(neutron.retag, found, new - old, old - new)
    return [] if old == new else [Step(f"the tags of {subject}", sorted(old), sorted(new), take, serves=False)]


def forgetting(neutron: Neutron, subject: str, found: Tagged) -> list[Step]:
    """Return the steps that remove what a cluster has written on an object."""
    kept = [tag for tag in found.tags if not tag.startswith(_OURS) and _ADDED + tag not in found.tags]
    clear = Step(f"the description of {subject}", found.description, None, partial(neutron.clear_description, found))
    tags = tagging(neutron, subject, found, [*kept, *values(found.tags, _HAD)])
    return [clear, *tags] if is_made(found) else tags
