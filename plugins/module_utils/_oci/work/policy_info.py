# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""The implementation of the module oci_policy_info."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from typing import Any

from ..dynamic_group import DEFAULT_DOMAIN, is_default
from ..errors import PlanError
from ..iam_object import read
from ..identity import IdentityApi
from ..permissions import PERMISSIONS, missing_permissions
from . import ModuleCall, ModuleDefinition


def names_of(group: str | None) -> Collection[str]:
    """Return the names by which statements may refer to a dynamic group, besides its OCID."""
    if group is None:
        return ()
    domain, _slash, name = group.rpartition("/")
    return (name, f"{DEFAULT_DOMAIN}/{name}") if is_default(domain or None) else (group,)


def missing(
    identity: IdentityApi, compartment_id: str, group_id: str, group: str | None, needed: Sequence[str]
) -> list[str]:
    """Return the `needed` permissions that no policy in the compartment or its ancestors grants the dynamic group.

    Raises ApiError.
    """
    ancestors = identity.ancestors(compartment_id)
    statements = [s for c in ancestors for p in identity.policies(c.id).all() for s in p.statements]
    names: dict[str, Collection[str]] = {c.id: (c.name,) for c in ancestors}
    return missing_permissions(statements, group_id, {**names, group_id: names_of(group)}, compartment_id, needed)


def run(call: ModuleCall) -> dict[str, Any]:
    """Return the compartment's policies and, if requested, the needed permissions that no policy grants."""
    params = call.params
    unknown = [p for p in params["needed_permissions"] or () if p not in PERMISSIONS]
    if unknown:
        known = ", ".join(sorted(PERMISSIONS))
        raise PlanError([f"needed_permissions: {p!r}: expected one of {known}" for p in unknown])
    identity = call.connect().identity
    found = read(identity.policies(params["compartment_id"]), params["name"])
    answer: dict[str, Any] = {"policies": [{"id": p.id, "name": p.name, **p.fields} for p in found]}
    if params["needed_permissions"] is not None:
        keys = ("compartment_id", "dynamic_group_id", "dynamic_group_name", "needed_permissions")
        answer["missing_permissions"] = missing(identity, *(params[key] for key in keys))
    return {"changed": False, **answer}


DEFINITION = ModuleDefinition(
    {
        "compartment_id": {"type": "str", "required": True},
        "name": {"type": "str"},
        "needed_permissions": {"type": "list", "elements": "str"},
        "dynamic_group_id": {"type": "str"},
        "dynamic_group_name": {"type": "str"},
    },
    run,
    {
        "required_together": [("needed_permissions", "dynamic_group_id")],
        "required_by": {"dynamic_group_name": ["dynamic_group_id"]},
    },
)
