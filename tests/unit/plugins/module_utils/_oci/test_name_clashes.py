# SPDX-License-Identifier: GPL-3.0-or-later
"""OCI objects that cloudvip did not create are never changed, and are refused only if they conflict with ours."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._oci.dynamic_group import covers, instances_rule
from ansible_collections.cloudvip.ha.plugins.module_utils._oci.name_clashes import (
    group_problems,
    is_own,
    policy_problems,
    security_problems,
)
from ansible_collections.cloudvip.ha.plugins.module_utils._oci.permissions import FEATURES, statements
from ansible_collections.cloudvip.ha.plugins.module_utils._peers import peer_rules
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines import ENGINES

OURS = "The nodes of the cluster web"
NODES = {"web1": "ocid1.instance.oc1.a", "web2": "ocid1.instance.oc1.b"}


def group(rule: str, description: str = "x") -> dict[str, Any]:
    return {"matching_rule": rule, "description": description}


@pytest.mark.parametrize(
    ("rule", "inside"),
    [
        ("instance.compartment.id = 'c'", True),
        ("ALL {instance.compartment.id = 'c', instance.id != 'i'}", False),
        ("ANY {instance.compartment.id = 'd', instance.id = 'i'}", True),
        ("ANY {instance.compartment.id = 'd', resource.type = 'fnfunc'}", False),
        ("ALL {resource.type = 'instance', resource.compartment.id = 'c'}", True),
        ("tag.ops.role.value = 'web'", None),
        ("ALL {tag.ops.role.value, instance.compartment.id = 'd'}", False),
        ("ANY {tag.ops.role.value, instance.compartment.id = 'c'}", True),
        ("ALL {any {instance.id = 'i'}}", None),
    ],
)
def test_covers_tells_whether_a_dynamic_groups_matching_rule_includes_an_instance_or_none_if_unknown(
    rule: str, inside: bool | None
) -> None:
    assert covers(rule, "i", "c") is inside


@pytest.mark.parametrize(
    ("found", "own"),
    [
        ({}, True),
        (group(instances_rule(NODES.values()), OURS), True),
        (group("Any {instance.id='ocid1.instance.oc1.a'}", OURS), True),
        (group(instances_rule(NODES.values())), False),
        # An administrator has extended the matching rule.
        (group("ANY {instance.id = 'ocid1.instance.oc1.a', instance.compartment.id = 'c'}", OURS), False),
        ({"description": OURS, "statements": statements("g", "c", list(FEATURES))}, True),
        (
            {"description": OURS, "statements": statements("g", "ocid1.tenancy.oc1..t", ["move"], whole_verbs=True)},
            True,
        ),
        ({"description": "x", "statements": statements("g", "c", ["move"])}, False),
        ({"description": OURS, "statements": ["allow dynamic-group id g to read buckets in tenancy"]}, False),
    ],
)
def test_dynamic_groups_and_iam_policies_made_by_cloudvip_are_recognised_by_description_and_content(
    found: dict[str, Any], own: bool
) -> None:
    assert is_own(found, OURS) is own


def test_an_existing_dynamic_group_is_refused_if_it_does_not_include_all_nodes() -> None:
    def problems(found: dict[str, Any]) -> list[str]:
        return group_problems(found, "all-servers", OURS, NODES, "c")

    assert problems({}) == problems(group("instance.compartment.id = 'c'")) == []
    assert problems(group("tag.ops.role.value = 'web'")) == []
    (problem,) = problems(group(instances_rule([NODES["web1"], "ocid1.instance.oc1.db"])))
    assert problem.startswith("oci_dynamic_group = 'all-servers': expected a group that the nodes are in; web2 is not")
    assert problem.endswith(f"set its name: {instances_rule(NODES.values())}")


def test_the_dynamic_group_of_another_cluster_with_the_same_name_is_refused() -> None:
    assert (
        group_problems(group(instances_rule([NODES["web1"], "ocid1.instance.oc1.z"]), OURS), "g", OURS, NODES, "c")
        == []
    )
    (problem,) = group_problems(group(instances_rule(["ocid1.instance.oc1.z"]), OURS), "g", OURS, NODES, "c")
    assert "it has others, ocid1.instance.oc1.z. Names of clusters must be unique" in problem


def test_an_existing_iam_policy_that_lacks_permissions_is_refused_with_the_statements_to_add() -> None:
    assert policy_problems("p", ["allow x"], []) == []
    (problem,) = policy_problems("p", ["allow x", "allow y"], ["VNIC_READ"])
    assert "grants VNIC_READ" in problem
    assert problem.endswith("add these statements:\n    allow x\n    allow y")


def test_vnics_are_removed_only_from_the_clusters_own_security_group() -> None:
    after = {"rules": [], "vnic_ids": ["a", "b"]}
    theirs = {"rules": [], "vnic_ids": ["a", "db"]}

    assert security_problems("g", {}, after) == security_problems("g", {"rules": [], "vnic_ids": ["a"]}, after) == []
    assert security_problems("g", {**theirs, "rules": peer_rules(ENGINES["keepalived"].traffic)}, after) == []
    (problem,) = security_problems("g", theirs, after)
    assert "somebody else has made it, and would lose 1 VNICs from it, db." in problem
