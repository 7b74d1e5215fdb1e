# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""The least policy with which the nodes of a cluster can move its VIPs."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from .._cloud.cluster import Cluster

# Stands for an Elastic IP that is yet to be made. It is as long as an ID, so the size of the policy is right.
PREDICTED = "eipalloc-to-be-known-later"
SOURCE = "ec2:SourceInstanceARN"


def statements(
    cluster: Cluster, partition: str, objects: Sequence[Mapping[str, Any]], disk_keys: Sequence[str]
) -> list[dict[str, Any]]:
    """Return its statements.

    :param objects: what leads to each VIP, as the module `aws_vip` returns it
    :param disk_keys: the keys in KMS without which a fenced node does not start
    """
    first = cluster.model["members"][cluster.nodes[0].name]

    def arns(kind: str, ids: Iterable[str]) -> list[str]:
        return [f"arn:{partition}:ec2:{first['region']}:{first['tenancy_id']}:{kind}/{key}" for key in sorted(set(ids))]

    interfaces = arns("network-interface", (each.id for vip in cluster.vips for each in vip.interfaces.values()))
    nodes = arns("instance", (node.instance_id for node in cluster.nodes))
    tables = arns("route-table", (route["table"] for each in objects for route in each.get("routes", ())))
    # That of a secondary address follows by itself.
    moved = arns(
        "elastic-ip", (e["allocation_id"] for e in objects if e.get("allocation_id") and not e.get("subnet_id"))
    )
    fenced = nodes if cluster.model["fencing"] == "aws" else []
    reads = {"NetworkInterfaces": True, "RouteTables": tables, "Addresses": moved, "Instances": fenced}
    permitted = (
        ([f"Describe{kind}" for kind, is_needed in reads.items() if is_needed], ["*"]),
        (["AssignPrivateIpAddresses"], interfaces if any(each.get("subnet_id") for each in objects) else []),
        (["ReplaceRoute"], tables),
        (["AssociateAddress"], moved and moved + interfaces),
        (["StopInstances", "StartInstances"], fenced),
    )
    found = [
        {
            "Effect": "Allow",
            "Action": [f"ec2:{action}" for action in actions],
            "Resource": resources,
            # Other instances may have the same role.
            "Condition": {"ArnEquals": {SOURCE: nodes}},
        }
        for actions, resources in permitted
        if resources
    ]
    if disk_keys:
        # EC2 creates the grant in the caller's name. The condition keeps a node from creating one itself.
        only_by_ec2 = {"Bool": {"kms:GrantIsForAWSResource": "true"}}
        found.append(
            {"Effect": "Allow", "Action": ["kms:CreateGrant"], "Resource": list(disk_keys), "Condition": only_by_ec2}
        )
    return found


def for_fencing(found: Iterable[Any]) -> list[Any]:
    """Return those statements of a policy that have an action which only fencing needs."""
    actions = ("ec2:DescribeInstances", "ec2:StopInstances", "kms:CreateGrant")
    return [statement for statement in found if any(action in str(statement) for action in actions)]
