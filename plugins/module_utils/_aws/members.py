# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""The marks that say which machines are the nodes of a cluster, also if it has no security group and no policy."""

from __future__ import annotations

from collections.abc import Collection, Iterator

from .._cloud.security_group import Group
from .._cloud.steps import Plan
from . import vips
from .session import Aws
from .steps import AwsPlan
from .vpc import Vpc, marks

# On the first interface of each node. The value is the cluster's name.
_MEMBER_TAG = "cloudvip-member"
# There too, followed by the name of each role of a person's that has the cluster's policy. A lost node does not tell
# any more which role it had.
_ROLE_TAG = "cloudvip-role:"


def marked(vpc: Vpc, cluster: str, group: Group | None) -> set[str]:
    """Return the interfaces that a mark names as those of the cluster's nodes."""
    tags = (_MEMBER_TAG, vips.FORWARDING_TAG)
    joined = group.joined if group and group.mark and group.mark.cluster == cluster else ()
    return {*joined, *(key for key in vpc.interfaces if cluster in map(vpc.tags(key).get, tags))}


def holders(vpc: Vpc, cluster: str) -> Iterator[str]:
    """Yield the instances to which the cluster's addresses and routes lead."""
    for found in vips.describe(cluster, vpc).values():
        for interface in (found.get("interface"), *(route["target"] for route in found.get("routes", ()))):
            yield from filter(None, [vpc.instance(interface)])


def roles(vpc: Vpc, cluster: str) -> set[str]:
    """Return the roles of a person's to which the cluster has added its policy."""
    return {role for _interface, role, value in marks(vpc.interfaces, _ROLE_TAG) if value == cluster}


def plan_members(
    aws: Aws,
    vpc: Vpc,
    cluster: str,
    interfaces: Collection[str],
    with_policy: Collection[str],
    staying: Collection[str],
) -> Plan:
    """Mark these interfaces, and take the marks from all others.

    :param with_policy: the roles to note
    :param staying: former nodes that keep their marks, because they still have something of the cluster's
    """
    plan, wanted = AwsPlan(aws), dict.fromkeys([_MEMBER_TAG, *(_ROLE_TAG + role for role in with_policy)], cluster)
    for interface in vpc.interfaces:
        tags = vpc.tags(interface)
        old = [key for key, value in tags.items() if key.startswith((_MEMBER_TAG, _ROLE_TAG)) and value == cluster]
        if interface in interfaces:
            plan.tag(interface, tags, wanted)
            plan.problems += vpc.too_many_tags(interface, wanted, "mark of the cluster")
            plan.leftovers += plan.untagging(interface, tags, (key for key in old if key not in wanted))
        elif vpc.instance(interface) not in staying:
            plan.leftovers += plan.untagging(interface, tags, old)
    return plan
