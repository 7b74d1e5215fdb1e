# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""The least policy with which the nodes of a cluster can move its VIPs."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

# By the domain of a region's endpoints, or the beginning of its name.
_PARTITIONS = {"amazonaws.com.cn": "aws-cn", "amazonaws.eu": "aws-eusc", "us-gov-": "aws-us-gov"}


def statements(
    model: Mapping[str, Any], objects: Iterable[Mapping[str, Any]], disk_keys: Sequence[str]
) -> list[dict[str, Any]]:
    """Return its statements.

    :param objects: what leads to each VIP, as the module `aws_vip` returns it
    :param disk_keys: the keys in KMS without which a fenced node does not start
    """
    first, objects = model["members"][model["nodes"][0]], list(objects)
    region = first["region"]
    partition = _PARTITIONS.get(first["realm_domain"]) or _PARTITIONS.get(region[:7], "aws")

    def arns(kind: str, ids: Iterable[str]) -> list[str]:
        return [f"arn:{partition}:ec2:{region}:{first['tenancy_id']}:{kind}/{each}" for each in sorted(set(ids))]

    vips = [*(vip for group in model["groups"] for vip in group["vips"]), *model["absent"]]
    interfaces = arns("network-interface", (each["vnic_id"] for vip in vips for each in vip["bindings"].values()))
    nodes = arns("instance", (member["instance_id"] for member in model["members"].values()))
    tables = arns("route-table", (route["table"] for each in objects for route in each.get("routes", ())))
    # That of a secondary address follows by itself.
    moved = arns(
        "elastic-ip", (e["allocation_id"] for e in objects if e.get("allocation_id") and not e.get("subnet_id"))
    )
    fenced = nodes if model["fencing"] == "aws" else []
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
            "Condition": {"ArnEquals": {"ec2:SourceInstanceARN": nodes}},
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
