# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""Judge what a stop would do to a node. Fencing stops nodes without asking, also after a mere split."""

from __future__ import annotations

from collections.abc import Iterator

from ....module_utils._aws.stops import Stop

_ADDRESS_WAY_OUT = (
    "Give each node an Elastic IP of its own, or the VPC an endpoint for EC2. If the nodes have another way to EC2, "
    "name it in cloudvip_aws_node_endpoint"
)


def why_no_new_address(stop: Stop, has_elastic_vip: bool) -> str:
    """Return why a node that reaches EC2 by its automatic public address would start without one, if it would."""
    if not stop["needs_address"]:
        return ""
    if stop["interfaces"] > 1:
        return "a second interface"
    return "an Elastic IP on a secondary address" if has_elastic_vip or stop["second_elastic_ip"] else ""


def stranded(node: str, stop: Stop, why: str) -> str:
    """Say that a node would come back without a way to EC2."""
    return (
        f"A stop releases {stop['lost_address']}, the public address by which {node} reaches EC2, and an instance with "
        f"{why} gets no new one. It could then take no VIP. {_ADDRESS_WAY_OUT}"
    )


def fencing_problems(node: str, stop: Stop, is_store_disposable: bool) -> Iterator[str]:
    """Yield why a node cannot be fenced, or not without a loss."""
    for obstacle in stop["obstacles"]:
        yield f"{node} {obstacle}: expected an instance that can be stopped. Change that, or do without fencing"
    if stop["instance_store"] and not is_store_disposable:
        yield (
            f"A stop erases the instance store of {node}, the local disks of its type {stop['type']}. Choose a type "
            "without one, or set cloudvip_aws_disposable_instance_store: true if its data may be lost at any time"
        )


def fencing_warnings(node: str, stop: Stop, writes_policy: bool) -> Iterator[str]:
    """Yield what a person has to see to, so that a fenced node comes back."""
    if stop["lost_address"]:
        yield (
            f"Fencing releases {stop['lost_address']}, the public address of {node}. If the inventory or anything else "
            "names that address, give the node an Elastic IP of its own."
        )
    if stop["disk_keys"] and not writes_policy:
        yield (
            f"{node} stays off after fencing unless the other nodes' role permits kms:CreateGrant on "
            f"{', '.join(stop['disk_keys'])}, with which its disks are encrypted. cloudvip_aws_iam is false, so see to "
            "that yourself."
        )
