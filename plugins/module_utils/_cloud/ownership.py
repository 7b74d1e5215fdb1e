# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""The rule of ownership, for every kind of object in every cloud.

What a cluster makes has its mark, is found by that, and goes when it is not wanted. What it merely uses was brought by
a person, and is given back. So is an object without a mark. What serves somebody else is left alone.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from .steps import Plan, Step

CLUSTER_TAG = "cloudvip-cluster"


@dataclass(frozen=True)
class Mark:
    """What a cluster has written on an object. Each cloud has its own place for it.

    :param is_made: whether the cluster has made the object; otherwise a person has brought it
    :param details: what else a later run has to know, in words without spaces
    """

    cluster: str
    is_made: bool
    details: tuple[str, ...] = ()


def let_go(
    plan: Plan,
    cluster: str,
    subject: str,
    mark: Mark | None,
    *,
    delete: Sequence[Step],
    give_back: Sequence[Step] = (),
    user: str = "",
    forget: Sequence[Step] = (),
) -> bool:
    """Plan the end of an object that a cluster does not want any more. Return whether it is deleted.

    :param subject: the object, such as "the public IP 203.0.113.7"
    :param give_back: undo what the cluster has done to a brought object, except for the mark
    :param user: who else it serves now
    :param forget: remove the mark
    """
    if mark and mark.cluster != cluster:
        plan.notes.append(f"The run leaves {subject} alone: it belongs to the cluster {mark.cluster!r}.")
    elif user:
        plan.notes.append(f"The run leaves {subject} alone: it serves {user}.")
        plan.leftovers += forget if mark else ()
    elif mark and mark.is_made:
        plan.leftovers += delete
        return True
    else:
        plan.notes.append(f"The run does not delete {subject}: nothing shows that the cluster has made it.")
        plan.leftovers += [*give_back, *(forget if mark else ())]
    return False
