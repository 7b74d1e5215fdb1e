# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Detect name clashes between a cluster's objects and somebody else's, and return error messages; pure functions.

The role never changes somebody else's object. It recognises its own by their fixed description, and by the form of the
matching rule or the policy statements. An object in which these were edited counts as somebody else's.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from typing import Any

from .._peers import is_peer_rule
from .dynamic_group import covers, instances_of, instances_rule, same_rule
from .permissions import is_statement

# The role recognises the objects that it created by these descriptions. Never change the texts.
GROUP_DESCRIPTION = "The nodes of the cluster {cluster}"
POLICY_DESCRIPTION = "Lets the nodes of the cluster {cluster} move its addresses"


def is_own(found: Mapping[str, Any], description: str) -> bool:
    """Return whether the role may change a dynamic group or a policy. True also if the object does not exist.

    :param found: the object's description, and its matching rule or statements; empty if it does not exist
    :param description: the description that the role gives the cluster's object
    """
    if not found:
        return True
    if found["description"] != description:
        return False
    if "statements" in found:
        return all(is_statement(statement) for statement in found["statements"])
    rule = found["matching_rule"]
    return same_rule(rule, instances_rule(instances_of(rule)))


def group_problems(
    found: Mapping[str, Any], name: str, description: str, instances: Mapping[str, str], compartment_id: str
) -> list[str]:
    """Return the reasons why a cluster cannot use an existing dynamic group.

    :param found: the group's description and matching rule; empty if the group does not exist
    :param description: the description that the role gives the cluster's group
    :param instances: the OCIDs of the nodes' instances, by node
    :param compartment_id: the compartment of the nodes' instances
    """
    if not found:
        return []
    rule = found["matching_rule"]
    label = f"oci_dynamic_group = {name!r}"
    if is_own(found, description):
        others = instances_of(rule)
        if set(others) & set(instances.values()):
            return []
        return [
            f"{label}: expected a group of this cluster's instances; it has others, {', '.join(others)}. Names of "
            "clusters must be unique in the tenancy. If those instances are gone, delete the group. Otherwise rename "
            "this cluster's group in the inventory, or set oci_dynamic_group, oci_policy and oci_network_security_group"
        ]
    outside = [node for node, instance_id in instances.items() if covers(rule, instance_id, compartment_id) is False]
    if not outside:
        return []
    return [
        f"{label}: expected a group that the nodes are in; {', '.join(outside)} {'is' if len(outside) == 1 else 'are'} "
        f"not, by its rule {rule}. The playbook does not change this rule, because somebody else has written it. Set "
        "a name that no group has, and the playbook creates the group; or ask an administrator for a group with this "
        "rule, and set its name: "
        f"{instances_rule(instances.values())}"
    ]


def policy_problems(name: str, statements: Iterable[str], missing: Collection[str]) -> list[str]:
    """Return an error if the nodes lack permissions and the policy is somebody else's, which the role never edits.

    :param statements: the statements that the nodes need
    :param missing: the needed permissions that no policy grants
    """
    if not missing:
        return []
    lines = "".join(f"\n    {statement}" for statement in statements)
    return [
        f"oci_policy = {name!r}: expected a policy that lets the nodes move their addresses; neither this one nor "
        f"another grants {', '.join(missing)}. The playbook does not change this policy, because somebody else has "
        "written it. Set a name that no policy has, and the playbook creates the policy; or ask an administrator to "
        f"add these statements:{lines}"
    ]


def security_problems(name: str, before: Mapping[str, Any], after: Mapping[str, Any]) -> list[str]:
    """Return an error if using somebody else's network security group would remove VNICs from it.

    :param before: the group's current rules and VNICs; empty if the group does not exist
    """
    leaving = sorted(set(before.get("vnic_ids", ())) - set(after.get("vnic_ids", ())))
    # A group with the cluster's peer rules is ours, and the VNICs that leave it belong to removed nodes.
    if not leaving or any(is_peer_rule(rule) for rule in before["rules"]):
        return []
    return [
        f"oci_network_security_group = {name!r}: expected a group for this cluster alone; somebody else has made it, "
        f"and would lose {len(leaving)} VNICs from it, {', '.join(leaving)}. Set a name that no group has, and the "
        "playbook creates the group"
    ]
