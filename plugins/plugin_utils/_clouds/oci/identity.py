# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""The dynamic group and the policies that permit the nodes to move addresses."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from ipaddress import ip_address
from typing import Any

from ....module_utils._oci.foreign import is_own, policy_problems
from ....module_utils._oci.permissions import FEATURES, statements
from ..._problems import RefusalError
from ..preview import Preview, Result
from .inputs import Inputs
from .requests import vips_of

# The role recognises the objects that it has made by these descriptions. Never change them.
GROUP_DESCRIPTION = "The nodes of the cluster {cluster}"
POLICY_DESCRIPTION = "Lets the nodes of the cluster {cluster} move its addresses"


def oci_features(model: Mapping[str, Any]) -> list[str]:
    """Return the features for which the nodes need permissions, for `oci_statements`."""
    versions = {ip_address(vip["address"]).version for vip in vips_of(model)}
    # A policy needs a statement, even if the cluster has no VIP.
    wanted = {"notify": "topic" in model.get("notify", ()), "fence": model.get("fencing") == "oci"}
    features = ["move"] * (versions != {6}) + ["ipv6"] * (6 in versions)
    return features + [name for name, needed in wanted.items() if needed]


def oci_statements(
    dynamic_group_id: str | None,
    compartment_id: str,
    features: Iterable[str] = ("move",),
    whole_verbs: bool = False,
    tag: str = "",
) -> list[str]:
    """Return the policy statements that permit the nodes to do what the features need, and nothing else."""
    wanted = set(features)
    if not wanted <= FEATURES.keys():
        unknown = sorted(wanted - FEATURES.keys())
        raise RefusalError(f"features = {unknown}: expected some of {sorted(FEATURES)}")
    # In check mode, a new group has no OCID.
    group = dynamic_group_id or "(known when the dynamic group exists)"
    return statements(group, compartment_id, wanted, whole_verbs, tag)


def oci_permissions(features: Iterable[str]) -> list[str]:
    """Return the permissions that the features need, without duplicates."""
    return list(dict.fromkeys(p for f in features for needed in FEATURES[f].values() for p in needed))


def group_options(given: Inputs) -> dict[str, Any]:
    """Return the options that name the cluster's dynamic group."""
    return {"name": given.dynamic_group, "compartment_id": given.tenancy_id, "domain": given.domain}


def policy_options(given: Inputs, compartment_id: str) -> dict[str, Any]:
    """Return the options that name the cluster's policy in a compartment. Names are unique in the tenancy."""
    suffix = "" if compartment_id == given.compartment_id else f"-{compartment_id[-8:]}"
    return {"name": given.policy + suffix, "compartment_id": compartment_id}


def compartments_of(private_ips: Mapping[str, Mapping[str, Any]]) -> list[str]:
    """Return the compartments of private IPs, which are those of their subnets."""
    return list(dict.fromkeys(filter(None, (found["compartment_id"] for found in private_ips.values()))))


def policy_compartments(given: Inputs, of_subnets: Iterable[str]) -> list[str]:
    """Return where the nodes need permissions. Oracle does not document in which of these compartments a VNIC is."""
    return list(dict.fromkeys([given.compartment_id, *of_subnets]))


def outdated_policies(
    given: Inputs, cloud: Preview, group_id: str | None, compartments: Iterable[str], found: Sequence[Mapping[str, Any]]
) -> list[str]:
    """Return the compartments whose policy the role has to write. Notes policies of others that grant too little.

    :param found: the policies with the cluster's name in the instances' compartment, the only one of most clusters
    """
    outdated, missing, needed = [], [], []
    for compartment_id in compartments:
        wanted = _policy(given, compartment_id, group_id)
        is_current = any(all(policy[key] == wanted[key] for key in ("description", "statements")) for policy in found)
        if is_current and not cloud.assume_drift:
            continue
        planned = cloud.check("oci_policy", **wanted)
        needed += wanted["statements"]
        if planned and not is_own(planned["diff"]["before"], wanted["description"]):
            permissions = oci_permissions(_features(given, compartment_id))
            missing += _not_granted(given, cloud, compartment_id, group_id or "none yet", permissions)
        elif cloud.differs(planned):
            outdated.append(compartment_id)
    cloud.problems += policy_problems(given.policy, needed, list(dict.fromkeys(missing)))
    return outdated


def plan_policies(given: Inputs, _cloud: Preview) -> Result:
    """Return the policies for compartments. Their statements need the OCID of the dynamic group, which may be new."""
    return {"policies": [_policy(given, one, given.dynamic_group_id) for one in given.compartments or ()]}


def plan_permissions(given: Inputs, cloud: Preview) -> Result:
    """Return the permissions that refused calls need and no policy grants. The cloud does not tell a node which."""
    needed = sorted({permission for failure in given.failures for permission in failure["permissions"]})
    if not needed:
        return {}
    groups = cloud.ask("oci_dynamic_group_info", **group_options(given))["dynamic_groups"]
    if not groups:
        return {"missing_permissions": needed}
    of_subnets = given.compartments
    if of_subnets is None:
        vnic_ids, addresses = ([vnic[key] for vnic in given.own_vnics] for key in ("vnic_id", "private_ip"))
        found = cloud.ask("oci_private_ip_info", vnic_ids=vnic_ids, addresses=addresses)
        of_subnets = compartments_of(found["private_ips"])
    missing = [
        permission
        for compartment_id in policy_compartments(given, of_subnets)
        for permission in _not_granted(given, cloud, compartment_id, groups[0]["id"], needed)
    ]
    return {"missing_permissions": list(dict.fromkeys(missing))}


def _features(given: Inputs, compartment_id: str) -> list[str]:
    # The nodes fence each other, and so need no power over the instances of other compartments.
    return [name for name in oci_features(given.model) if name != "fence" or compartment_id == given.compartment_id]


def _policy(given: Inputs, compartment_id: str, group_id: str | None) -> dict[str, Any]:
    features, tag = _features(given, compartment_id), given.model.get("fencing_tag", "")
    return {
        **policy_options(given, compartment_id),
        "description": POLICY_DESCRIPTION.format(cluster=given.model["cluster"]),
        "statements": oci_statements(group_id, compartment_id, features, given.whole_verbs, tag),
    }


def _not_granted(given: Inputs, cloud: Preview, compartment_id: str, group_id: str, needed: list[str]) -> list[str]:
    found = cloud.ask(
        "oci_policy_info",
        compartment_id=compartment_id,
        needed_permissions=needed,
        dynamic_group_id=group_id,
        dynamic_group_name="/".join(filter(None, (given.domain, given.dynamic_group))),
    )
    return list(found["missing_permissions"])
