# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Tags that record which instances are a cluster's nodes, even if the cluster has no security group or IAM policy."""

from __future__ import annotations

from collections.abc import Collection, Iterator

from .._cloud.security_group import SecurityGroupState
from .._cloud.steps import Plan
from . import vips
from .session import AwsSession
from .steps import AwsPlan
from .vpc import Vpc, marks

# Tag on each node's first interface. The value is the cluster's name.
_MEMBER_TAG = "cloudvip-member"
# Tag key prefix on each node's first interface, followed by the name of a user's IAM role that has the cluster's
# policy. The role is recorded because it cannot be looked up once its node is terminated.
_ROLE_TAG = "cloudvip-role:"


def marked(vpc: Vpc, cluster: str, group: SecurityGroupState | None) -> set[str]:
    """Return the IDs of the interfaces that tags or the security group record as belonging to the cluster's nodes."""
    tags = (_MEMBER_TAG, vips.FORWARDING_TAG)
    joined = group.joined if group and group.mark and group.mark.cluster == cluster else ()
    return {*joined, *(key for key in vpc.interfaces if cluster in map(vpc.tags(key).get, tags))}


def holders(vpc: Vpc, cluster: str) -> Iterator[str]:
    """Yield the IDs of the instances that currently hold the cluster's addresses or are the targets of its routes."""
    for found in vips.describe(cluster, vpc).values():
        for interface in (found.get("interface"), *(route["target"] for route in found.get("routes", ()))):
            yield from filter(None, [vpc.instance(interface)])


def roles(vpc: Vpc, cluster: str) -> set[str]:
    """Return the names of the user's own IAM roles to which the cluster has added its policy."""
    return {role for _interface, role, value in marks(vpc.interfaces, _ROLE_TAG) if value == cluster}


def plan_members(
    aws: AwsSession,
    vpc: Vpc,
    cluster: str,
    interfaces: Collection[str],
    with_policy: Collection[str],
    staying: Collection[str],
) -> Plan:
    """Plan to tag `interfaces` as cluster members, and to remove the membership tags from all other interfaces.

    :param with_policy: the user's IAM roles that have the cluster's policy, to be recorded in tags
    :param staying: instances that keep their tags even as former nodes, because they still hold an address or a route
    """
    plan = AwsPlan(aws)
    wanted = dict.fromkeys([_MEMBER_TAG, *(_ROLE_TAG + role for role in with_policy)], cluster)
    for interface in vpc.interfaces:
        tags = vpc.tags(interface)
        old = [key for key, value in tags.items() if key.startswith((_MEMBER_TAG, _ROLE_TAG)) and value == cluster]
        if interface in interfaces:
            plan.tag(interface, tags, wanted)
            plan.problems += vpc.too_many_tags(interface, wanted, "mark of the cluster")
            plan.leftovers += plan.untag_steps(interface, tags, (key for key in old if key not in wanted))
        elif vpc.instance(interface) not in staying:
            plan.leftovers += plan.untag_steps(interface, tags, old)
    return plan
