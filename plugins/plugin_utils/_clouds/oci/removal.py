# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""Plan the deletion of absent VIPs, and of a whole cluster."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ....module_utils._oci.foreign import is_own
from ....module_utils._peers import old_rules
from ..._engines import traffic_of
from ..preview import Preview, Result
from . import identity
from .inputs import Inputs
from .pods import oci_old_vnics
from .requests import oci_foreign_references, oci_private_ip_requests, oci_public_ip_requests, oci_route_rules


def absent_lookup(model: Mapping[str, Any], vnics: Sequence[Mapping[str, Any]] = ()) -> dict[str, Any]:
    """Return the options of `oci_private_ip_info` that find the absent VIPs on any node, and what refers to them.

    :param vnics: VNICs whose own addresses it finds too
    """
    holders = [binding["vnic_id"] for vip in model["absent"] for binding in vip["bindings"].values()]
    return {
        "vnic_ids": list(dict.fromkeys([*(vnic["vnic_id"] for vnic in vnics), *holders])),
        "unassigned": True,
        "addresses": [*(vnic["private_ip"] for vnic in vnics), *(vip["address"] for vip in model["absent"])],
        "references": True,
    }


def plan_absent(given: Inputs, cloud: Preview) -> Result:
    """Return the requests that delete the absent VIPs, and the security rules of a previous engine."""
    model = given.model
    found = _absent_private_ips(model, cloud) if model["absent"] else {}
    cloud.problems += oci_foreign_references(model, found)
    rules = old_rules(traffic_of(model, given.engine), given.security_rules)
    return {
        "route_tables": oci_route_rules(model, found, "absent"),
        "public_ips": oci_public_ip_requests(model, found, "absent"),
        "private_ips": oci_private_ip_requests(model, "absent"),
        # Only a VNIC without VIPs can be detached, and check mode deletes none.
        "attachments": [] if given.check_mode else oci_old_vnics(model, given.vnics),
        "security_group": {**given.security_options, "rules": rules} if rules else {},
    }


def plan_removable(given: Inputs, cloud: Preview) -> Result:
    """Note the VIPs that something else needs, and return the compartments of the subnets, which have policies."""
    found = cloud.ask("oci_private_ip_info", **absent_lookup(given.model, given.own_vnics))["private_ips"]
    cloud.problems += oci_foreign_references(given.model, found)
    return {"compartments": identity.compartments_of(found)}


def plan_remove(given: Inputs, cloud: Preview) -> Result:
    """Return the policies and groups to delete. A policy or dynamic group that somebody has changed stays."""
    cluster, policies = given.model["cluster"], []
    for compartment_id in identity.policy_compartments(given, given.compartments or ()):
        found = cloud.ask("oci_policy_info", **identity.policy_options(given, compartment_id))["policies"]
        if found and is_own(found[0], identity.POLICY_DESCRIPTION.format(cluster=cluster)):
            policies.append({"name": found[0]["name"], "compartment_id": compartment_id})
    groups = cloud.ask("oci_dynamic_group_info", **identity.group_options(given))["dynamic_groups"]
    is_ours = groups and is_own(groups[0], identity.GROUP_DESCRIPTION.format(cluster=cluster))
    return {
        "policies": policies,
        "dynamic_group": identity.group_options(given) if is_ours else {},
        "security_group": given.security_options,
    }


def _absent_private_ips(model: Mapping[str, Any], cloud: Preview) -> dict[str, Any]:
    lookup, found = absent_lookup(model), {}
    # If no node has a VNIC for a POD, look in its subnet.
    for subnet_id in dict.fromkeys(vip["subnet_id"] for vip in model["absent"] if not vip["bindings"]):
        listed = cloud.ask("oci_private_ip_info", subnet_id=subnet_id, addresses=lookup["addresses"], references=True)
        found.update(listed["private_ips"])
    return {**found, **cloud.ask("oci_private_ip_info", **lookup)["private_ips"]}
