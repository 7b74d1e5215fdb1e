# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""The implementation of the module oci_dynamic_group."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ..dynamic_group import (
    DEFAULT_DOMAIN,
    compartment_rule,
    instances_rule,
    is_default,
    same_rule,
    tag_rule,
)
from ..errors import PlanError
from ..iam_object import IamObjectRequest, plan
from . import ModuleCall, ModuleDefinition

_MEMBERS = ("instance_ids", "member_compartment_id", "member_tag", "matching_rule")

_TAG = {name: {"type": "str", "required": True, "no_log": False} for name in ("namespace", "key", "value")}


def rule_of(params: Mapping[str, Any]) -> str:
    """Return the matching rule that the module's options describe. Raises PlanError."""
    problems = []
    if params["instance_ids"] == []:
        problems.append("instance_ids = []: expected at least one instance OCID")
    for name in ("member_compartment_id", "matching_rule"):
        if params[name] is not None and not params[name].strip():
            problems.append(f"{name} = {params[name]!r}: expected a text that is not empty")
    for key, value in (params["member_tag"] or {}).items():
        # A matching rule cannot contain an empty value or a quote.
        if not value.strip() or "'" in value:
            problems.append(f"member_tag.{key} = {value!r}: expected a text that is not empty and has no quotes")
    if problems:
        raise PlanError(problems)
    if params["instance_ids"]:
        return instances_rule(params["instance_ids"])
    if params["member_compartment_id"]:
        return compartment_rule(params["member_compartment_id"])
    return tag_rule(params["member_tag"]) if params["member_tag"] else str(params["matching_rule"])


def run(call: ModuleCall) -> dict[str, Any]:
    """Create, change or delete the dynamic group."""
    params = call.params
    rule = rule_of(params) if params["state"] == "present" else None
    cloud = call.connect()
    groups = cloud.identity.dynamic_groups(params["compartment_id"] or cloud.tenancy_id, params["domain"])
    fields = {"description": params["description"], "matching_rule": rule}
    same = {"matching_rule": same_rule}
    request = IamObjectRequest("dynamic group", params["name"], params["state"], fields, same, ignores_case=True)
    done = call.converge(cloud, lambda: plan(groups, request, groups.find(request.name))).result_under("dynamic_group")
    if done["dynamic_group"]:
        done["dynamic_group"]["domain"] = DEFAULT_DOMAIN if is_default(params["domain"]) else params["domain"]
    return done


DEFINITION = ModuleDefinition(
    {
        "name": {"type": "str", "required": True},
        "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
        "instance_ids": {"type": "list", "elements": "str"},
        "member_compartment_id": {"type": "str"},
        "member_tag": {"type": "dict", "options": _TAG},
        "matching_rule": {"type": "str"},
        "description": {"type": "str"},
        "compartment_id": {"type": "str"},
        "domain": {"type": "str"},
    },
    run,
    {"mutually_exclusive": [_MEMBERS], "required_if": [("state", "present", _MEMBERS, True)]},
)
