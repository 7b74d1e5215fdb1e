# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""The implementations of released filters for Oracle Cloud that the roles no longer use."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from ....module_utils._oci.name_clashes import (
    group_problems,
    is_own,
    policy_problems,
    route_problems,
    security_problems,
)
from ....module_utils._oci.permissions import FEATURES, features_of, needed_for, statements
from ....module_utils._peers import old_rules, peer_rules
from ..._base.problems import RefusalError
from ..._base.types import Model
from ..._engines import ENGINES
from ..._inventory.clusters import shared_addresses
from .requests import vips_of


def oci_features(model: Model) -> list[str]:
    """Return the features for which the nodes need permissions, for `oci_statements`."""
    return features_of(model)


def oci_permissions(features: Iterable[str]) -> list[str]:
    """Return the permissions that the features need, without duplicates."""
    return needed_for(features)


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


def oci_is_own(found: Mapping[str, Any], description: str) -> bool:
    """Return whether a dynamic group or policy belongs to this cluster, so that the role may change it."""
    return is_own(found, description)


def oci_foreign_group(
    found: Mapping[str, Any], name: str, description: str, instances: Mapping[str, str], compartment_id: str
) -> list[str]:
    """Return the reasons why the cluster cannot use an existing dynamic group that it did not create."""
    return group_problems(found, name, description, instances, compartment_id)


def oci_foreign_policy(missing: Iterable[str], name: str, statements: Iterable[str]) -> list[str]:
    """Return the reasons why the cluster cannot use an existing policy that it did not create."""
    return policy_problems(name, statements, list(missing))


def oci_foreign_members(diff: Mapping[str, Mapping[str, Any]], name: str) -> list[str]:
    """Return errors for the members that a change would remove from a network security group of another owner."""
    return security_problems(name, diff["before"], diff["after"])


def oci_foreign_routes(
    model: Model,
    private_ips: Mapping[str, Mapping[str, Any]],
    tables: Mapping[str, Mapping[str, Mapping[str, Any]]],
) -> list[str]:
    """Return errors for the route rules of another owner that the routes of a VIP would replace."""
    return route_problems(vips_of(model), private_ips, tables)


def oci_shared_addresses(hosts: Iterable[str], hostvars: Mapping[str, Mapping[str, Any]]) -> list[str]:
    """List the addresses that two clusters of a run both want to use."""
    return shared_addresses(hosts, hostvars, "__oci_planned", "private_ips")


def oci_peer_rules(engine: str) -> list[dict[str, Any]]:
    """Return the option `rules` of `cloudvip.ha.oci_network_security_group` for a cluster of this engine."""
    return peer_rules(ENGINES[engine].traffic)


def oci_old_rules(rules: Iterable[Mapping[str, Any]], engine: str) -> list[dict[str, Any]]:
    """Return the option `rules` of `cloudvip.ha.oci_network_security_group` that removes rules of other engines."""
    return old_rules(ENGINES[engine].traffic, rules)
