# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""Compare what a cluster needs with what the cloud has, and plan what is missing."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ....module_utils._oci.foreign import group_problems, is_own, route_problems, security_problems
from ....module_utils._peers import old_rules, peer_rules
from ..._engines import traffic_of
from ..._problems import RefusalError
from ..preview import Preview, Result
from . import identity
from .inputs import Inputs
from .removal import absent_lookup
from .requests import (
    oci_foreign_references,
    oci_forwarding_vnics,
    oci_model,
    oci_private_ip_requests,
    oci_public_ip_requests,
    oci_route_rules,
    oci_unlisted_vips,
    vips_of,
)


def plan_main(given: Inputs, cloud: Preview) -> Result:
    """Return the requests that would change something, and what later entry points need to know."""
    model, wanted = given.model, _wanted(given)
    # One process for all of these, because a module spends most of its time on loading the SDK.
    seen = cloud.ask("oci_preview", modules=wanted)["previews"]
    group, addresses = seen["oci_dynamic_group"], seen["oci_private_ip"]
    private_ips, group_id = addresses["private_ips"], group["dynamic_group"]["id"]
    compartments = identity.compartments_of(private_ips)

    requests: dict[str, Any] = {}
    if _must_write_group(given, cloud, group, wanted["oci_dynamic_group"]["description"]):
        requests["dynamic_group"] = wanted["oci_dynamic_group"]
    places, policies = identity.policy_compartments(given, compartments), seen["oci_policy_info"]["policies"]
    if outdated := identity.outdated_policies(given, cloud, group_id, places, policies):
        requests["policies"] = outdated
    # Only `before` has the addresses of absent VIPs, which are deleted later.
    before, after = addresses["diff"]["before"], addresses["diff"]["after"]
    if cloud.assume_drift or any(before.get(address) != found for address, found in after.items()):
        requests["private_ips"] = oci_private_ip_requests(model, "present")
    if cloud.differs(seen.get("oci_vnic", {})):
        requests["routers"] = wanted["oci_vnic"]["vnic_ids"]
    rules = []
    if security := seen.get("oci_network_security_group"):
        rules = security["network_security_group"]["rules"]
        cloud.problems += security_problems(given.security_group, **security["diff"])
        if cloud.differs(security):
            requests["security_group"] = wanted["oci_network_security_group"]

    has_new_addresses = "private_ips" in requests
    changes_references = _references_differ(given, cloud, private_ips, has_new_addresses)
    cloud.problems += oci_foreign_references(model, seen.get("oci_private_ip_info", {}).get("private_ips", {}))
    unlisted = oci_unlisted_vips(addresses.get("unlisted", {}), model["cluster"], given.own_vnics)
    return {
        "requests": requests,
        "private_ips": private_ips,
        "completed_model": None if has_new_addresses else oci_model(model, private_ips, given.check_mode),
        "dynamic_group_id": group_id,
        "compartments": compartments,
        "changes_references": changes_references,
        "security_rules": rules,
        "unlisted": unlisted,
        "has_leftovers": bool(unlisted or old_rules(traffic_of(model, given.engine), rules)),
    }


def plan_model(given: Inputs, _cloud: Preview) -> Result:
    """Return the model with the private IPs that the role has just reserved."""
    completed = oci_model(given.model, given.private_ips, given.check_mode)
    return {"private_ips": given.private_ips, "completed_model": completed}


def plan_references(given: Inputs, _cloud: Preview) -> Result:
    """Return the public IPs and the route rules of the VIPs that are present."""
    return {
        "public_ips": oci_public_ip_requests(given.model, given.private_ips, "present"),
        "route_tables": oci_route_rules(given.model, given.private_ips, "present"),
    }


def _wanted(given: Inputs) -> dict[str, dict[str, Any]]:
    """Return the options of the modules that need no OCID from another module, by module."""
    model = given.model
    modules = {
        "oci_dynamic_group": {
            **identity.group_options(given),
            "description": identity.GROUP_DESCRIPTION.format(cluster=model["cluster"]),
            "instance_ids": list(given.instance_ids),
        },
        "oci_private_ip": {"cluster": model["cluster"], "private_ips": oci_private_ip_requests(model)},
        "oci_policy_info": identity.policy_options(given, given.compartment_id),
    }
    if given.security:
        # Keep the rules of the previous engine, which still runs.
        rules = peer_rules(traffic_of(model, given.engine))
        modules["oci_network_security_group"] = {**given.security_options, "rules": rules, "purge_rules": False}
    if model["router"]:
        modules["oci_vnic"] = {"vnic_ids": oci_forwarding_vnics(model), "skip_source_dest_check": True}
    if model["absent"]:
        # Look now, before the nodes release VIPs that then could not be deleted.
        modules["oci_private_ip_info"] = absent_lookup(model)
    return modules


def _must_write_group(given: Inputs, cloud: Preview, planned: Result, description: str) -> bool:
    """Tell whether the dynamic group is the role's and has to change. Notes why the cluster cannot use it."""
    found, instances = planned["diff"]["before"], dict(zip(given.vnics, given.instance_ids, strict=False))
    cloud.problems += group_problems(found, given.dynamic_group, description, instances, given.compartment_id)
    return cloud.differs(planned) and is_own(found, description)


def _references_differ(
    given: Inputs, cloud: Preview, private_ips: Mapping[str, Mapping[str, Any]], has_new_addresses: bool
) -> bool:
    """Tell whether a public IP or a route rule may have to change. Notes those that belong to somebody else."""
    plans = []
    if public_ips := oci_public_ip_requests(given.model, private_ips, "present"):
        plans.append(cloud.check("oci_public_ip", compartment_id=given.compartment_id, public_ips=public_ips))
    tables = {}
    for table, rules in oci_route_rules(given.model, private_ips, "present").items():
        try:
            plans.append(cloud.ask("oci_route_rule", route_table_id=table, rules=rules))
        except RefusalError as refusal:
            cloud.problems.append(f"{table}: {refusal}")
        else:
            tables[table] = plans[-1]["diff"]["before"]
    cloud.problems += route_problems(vips_of(given.model), private_ips, tables)
    # These plans lack the OCIDs of new private IPs.
    return any(has_new_addresses or cloud.differs(planned) for planned in plans)
