# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""Find objects of somebody else whose names a cluster wants to use, and say why it cannot; pure functions.

The role never changes them. It recognises its own objects by the description that it always writes, and by the form of
a rule or a statement. Whoever has changed these has made the object their own.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Any

from .._peers import is_peer_rule
from .dynamic_group import covers, instances_of, instances_rule, same_rule
from .permissions import is_statement

# The role recognises the objects that it has made by these descriptions. Never change them.
GROUP_DESCRIPTION = "The nodes of the cluster {cluster}"
POLICY_DESCRIPTION = "Lets the nodes of the cluster {cluster} move its addresses"


def is_own(found: Mapping[str, Any], description: str) -> bool:
    """Tell whether the role may change a dynamic group or a policy. Also true if the object does not exist.

    :param found: its description, and its rule or its statements; empty if there is none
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
    """Say why a cluster cannot use an existing dynamic group.

    :param found: its description and rule; empty if there is none
    :param description: the description that the role gives the cluster's group
    :param instances: the OCIDs of the nodes' instances, by node
    :param compartment_id: the compartment of these instances
    """
    if not found:
        return []
    rule, label = found["matching_rule"], f"oci_dynamic_group = {name!r}"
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
    """Say why a cluster cannot use an existing policy.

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
    """List members of other clusters or people that a network security group would lose.

    :param before: its rules and VNICs; empty if there is none
    """
    leaving = sorted(set(before.get("vnic_ids", ())) - set(after.get("vnic_ids", ())))
    # Nodes that have left the cluster leave its group.
    if not leaving or any(is_peer_rule(rule) for rule in before["rules"]):
        return []
    return [
        f"oci_network_security_group = {name!r}: expected a group for this cluster alone; somebody else has made it, "
        f"and would lose {len(leaving)} VNICs from it, {', '.join(leaving)}. Set a name that no group has, and the "
        "playbook creates the group"
    ]


def route_problems(
    vips: Sequence[Mapping[str, Any]],
    private_ips: Mapping[str, Mapping[str, Any]],
    tables: Mapping[str, Mapping[str, Mapping[str, Any]]],
) -> list[str]:
    """List route rules that have another next hop than the cluster's VIPs, and were not written for these.

    :param vips: all VIPs of the cluster
    :param private_ips: their private IPs, by address
    :param tables: the existing rules for the VIPs' destinations, by route table and destination
    """
    names = {vip["display_name"] for vip in vips}
    own = {private_ip["id"] for private_ip in private_ips.values()}
    return [
        f"cloudvip_vips ({vip['name']}).routes: expected no rule for {route['destination']} in "
        f"{route['route_table_id']}, or one of this cluster; somebody else's leads to {rule['private_ip_id']} "
        f"({rule['description'] or 'without a description'}). To replace that rule, change its "
        f"description to {vip['display_name']!r}, and run again"
        for vip in vips
        if vip["state"] == "present"
        for route in vip["routes"]
        if (rule := tables.get(route["route_table_id"], {}).get(route["destination"]))
        and rule["private_ip_id"] not in own
        and rule["description"] not in names
    ]
