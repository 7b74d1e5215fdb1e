# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Find the IAM permissions that the nodes lack in Oracle Cloud."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ....module_utils._oci.permissions import features_of
from ..preview import Preview, Result
from .inputs import OciInputs


def plan_permissions(given: OciInputs, cloud: Preview) -> Result:
    """Return the permissions that the nodes' denied calls need and no policy grants. Oracle's errors omit them."""
    needed = sorted({permission for failure in given.failures for permission in failure["permissions"]})
    if not needed:
        return {}
    group = {"name": given.dynamic_group, "compartment_id": given.tenancy_id, "domain": given.domain}
    groups = cloud.require("oci_dynamic_group_info", **group)["dynamic_groups"]
    if not groups:
        return {"missing_permissions": needed}
    found = given.private_ips
    if found is None:
        vnics = given.vnics[given.node]["vnics"]
        vnic_ids, addresses = ([vnic[key] for vnic in vnics] for key in ("vnic_id", "private_ip"))
        found = cloud.require("oci_private_ip_info", vnic_ids=vnic_ids, addresses=addresses)["private_ips"]
    missing = []
    for compartment_id in dict.fromkeys([given.compartment_id, *(each["compartment_id"] for each in found.values())]):
        missing += cloud.require(
            "oci_policy_info",
            compartment_id=compartment_id,
            needed_permissions=needed,
            dynamic_group_id=groups[0]["id"],
            dynamic_group_name="/".join(filter(None, (given.domain, given.dynamic_group))),
        )["missing_permissions"]
    return {"missing_permissions": list(dict.fromkeys(missing))}


def plan_administrator(given: OciInputs) -> Result:
    """Return in `is_needed` whether to show the IAM statements: a node was denied, or needs new permissions."""
    is_refused = any(failure["permissions"] for failure in given.failures)
    sites = (fact.get("site") for fact in given.vnics.values())
    is_new = given.model is not None and any(not site or _needs_more(given, given.model, site) for site in sites)
    return {"is_needed": is_refused or is_new}


def _needs_more(given: OciInputs, model: Mapping[str, Any], site: Mapping[str, Any]) -> bool:
    """Return whether the model needs a permission that the node's installed configuration, `site`, did not need."""
    addresses = [address for group in site.get("groups", {}).values() for address in group]
    installed = {
        "groups": [{"vips": [{"address": address} for address in addresses]}],
        "absent": model["absent"],
        "fencing": site.get("fencing") if site.get("fencing_tag") == model.get("fencing_tag") else None,
        # A node stores only whether it has notification hooks, not their kinds, so assume that the kinds are unchanged.
        "notify": model.get("notify", ()) if site.get("notify") else (),
    }
    compartments = {address: each["compartment_id"] for address, each in (given.private_ips or {}).items()}
    granted = {given.compartment_id, *(compartments.get(address) for address in addresses)}
    return not (set(features_of(model)) <= set(features_of(installed)) and set(compartments.values()) <= granted)
