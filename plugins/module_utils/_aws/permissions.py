# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Build the least-privilege IAM policy that lets a cluster's nodes move its VIPs."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from .._cloud.cluster import ClusterSpec

# Placeholder for an Elastic IP that is not allocated yet. It is as long as a real ID, so the policy's size is right.
PREDICTED = "eipalloc-to-be-known-later"
SOURCE = "ec2:SourceInstanceARN"


def statements(
    cluster: ClusterSpec, partition: str, objects: Sequence[Mapping[str, Any]], disk_keys: Sequence[str]
) -> list[dict[str, Any]]:
    """Return the statements of the nodes' IAM policy.

    :param objects: each VIP's subnet, routes and Elastic IP, as the module `aws_vip` returns them
    :param disk_keys: the KMS keys of the nodes' encrypted disks, which are needed to start a fenced node
    """
    first = cluster.model["members"][cluster.nodes[0].name]

    def arns(kind: str, ids: Iterable[str]) -> list[str]:
        return [f"arn:{partition}:ec2:{first['region']}:{first['tenancy_id']}:{kind}/{key}" for key in sorted(set(ids))]

    interfaces = arns("network-interface", (each.id for vip in cluster.vips for each in vip.interfaces.values()))
    nodes = arns("instance", (node.instance_id for node in cluster.nodes))
    tables = arns("route-table", (route["table"] for each in objects for route in each.get("routes", ())))
    # The nodes only move the Elastic IPs of routed VIPs. An Elastic IP on a secondary address follows automatically.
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
            # Restrict the statement to the nodes, because other instances may share their role.
            "Condition": {"ArnEquals": {SOURCE: nodes}},
        }
        for actions, resources in permitted
        if resources
    ]
    if disk_keys:
        # EC2 creates the grant on the caller's behalf. The condition stops a node from creating grants directly.
        only_by_ec2 = {"Bool": {"kms:GrantIsForAWSResource": "true"}}
        found.append(
            {"Effect": "Allow", "Action": ["kms:CreateGrant"], "Resource": list(disk_keys), "Condition": only_by_ec2}
        )
    return found


def for_fencing(found: Iterable[Any]) -> list[Any]:
    """Return the policy statements that contain an action which only fencing needs."""
    actions = ("ec2:DescribeInstances", "ec2:StopInstances", "kms:CreateGrant")
    return [statement for statement in found if any(action in str(statement) for action in actions)]
