# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""The ownership rule, which decides for every kind of cloud object whether a cluster may delete it.

An object that the cluster created carries its ownership mark, is found by that mark, and is deleted when no longer
wanted. A "brought" object was supplied by the user: it is restored, never deleted. An unmarked object counts as
brought. An object that somebody else now uses is left alone.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from .steps import Plan, Step

CLUSTER_TAG = "cloudvip-cluster"


@dataclass(frozen=True)
class Mark:
    """The ownership mark that a cluster stores on a cloud object, in a tag or a description depending on the cloud.

    :param is_made: True if the cluster created the object, False if the user brought it
    :param details: extra data that later runs need, as strings without spaces
    """

    cluster: str
    is_made: bool
    details: tuple[str, ...] = ()


def plan_removal(
    plan: Plan,
    cluster: str,
    subject: str,
    mark: Mark | None,
    *,
    delete: Sequence[Step],
    restore: Sequence[Step] = (),
    used_by: str = "",
    unmark: Sequence[Step] = (),
) -> bool:
    """Plan to delete, restore or leave alone an object that the cluster no longer wants, depending on its owner.

    Return whether the object will be deleted.

    :param subject: the object's name in messages, such as "the public IP 203.0.113.7"
    :param restore: the steps that undo the cluster's changes to an object that the user brought, except for the mark
    :param used_by: a description of whoever else uses the object now; empty if nobody does
    :param unmark: the steps that remove the ownership mark
    """
    if mark and mark.cluster != cluster:
        plan.notes.append(f"The run leaves {subject} alone: it belongs to the cluster {mark.cluster!r}.")
    elif used_by:
        plan.notes.append(f"The run leaves {subject} alone: it serves {used_by}.")
        plan.leftovers += unmark if mark else ()
    elif mark and mark.is_made:
        plan.leftovers += delete
        return True
    else:
        plan.notes.append(f"The run does not delete {subject}: nothing shows that the cluster has made it.")
        plan.leftovers += [*restore, *(unmark if mark else ())]
    return False
