# SPDX-License-Identifier: GPL-3.0-or-later
"""The policy statements for the nodes, and the detection of missing permissions."""

from __future__ import annotations

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._oci.permissions import (
    FEATURES,
    PERMISSIONS,
    VERBS,
    is_statement,
    missing_permissions,
    permissions_of,
    statements,
)

from lab.cloud import policy as evaluator

GROUP, COMPARTMENT, TENANCY = "ocid1.group.x", "ocid1.compartment.x", "ocid1.tenancy.x"
NAMES = {GROUP: ("web", "Default/web"), COMPARTMENT: ("prod",), TENANCY: ("acme",)}
MOVE = {"PRIVATE_IP_READ", "PRIVATE_IP_UPDATE", "VNIC_READ", "VNIC_ASSIGN", "VNIC_UNASSIGN"}


def granted(texts: list[str]) -> set[str]:
    """Return all permissions that the statements grant, according to the lab's IAM emulator."""
    parsed = [evaluator.parse_statement(s) for s in texts]
    return {
        permission
        for permission in evaluator.permissions_of("manage", "all-resources")
        if evaluator.permitted(
            parsed,
            evaluator.Request(
                permission, frozenset({evaluator.Group(GROUP, "web")}), ((COMPARTMENT, "prod"), (TENANCY, "acme")), {}
            ),
        )
    }


@pytest.mark.parametrize(
    ("features", "permissions"),
    [
        ({"move"}, MOVE),
        ({"move", "ipv6"}, MOVE | {"IPV6_READ", "IPV6_UPDATE", "SUBNET_READ"}),
        ({"notify"}, {"ONS_TOPIC_PUBLISH"}),
        (set(), set()),
    ],
)
def test_the_nodes_get_only_the_permissions_that_the_enabled_features_need(
    features: set[str], permissions: set[str]
) -> None:
    assert granted(statements(GROUP, COMPARTMENT, features)) == permissions


def test_each_resource_type_gets_one_statement_with_the_weakest_sufficient_verb() -> None:
    texts = statements(GROUP, COMPARTMENT, FEATURES)

    assert [s.split(" where ")[0].removeprefix(f"allow dynamic-group id {GROUP} to ") for s in texts] == [
        f"use private-ips in compartment id {COMPARTMENT}",
        f"use vnics in compartment id {COMPARTMENT}",
        f"manage ipv6s in compartment id {COMPARTMENT}",
        f"inspect subnets in compartment id {COMPARTMENT}",
        f"use ons-topics in compartment id {COMPARTMENT}",
        f"use instances in compartment id {COMPARTMENT}",
    ]


def test_statements_for_the_root_compartment_say_in_tenancy() -> None:
    assert all(" in tenancy where " in s for s in statements(GROUP, "ocid1.tenancy.oc1..x", {"move"}))


@pytest.mark.parametrize("verb", VERBS)
@pytest.mark.parametrize(
    "resource",
    [
        "private-ips",
        "vnics",
        "ipv6s",
        "subnets",
        "vnic-attachments",
        "virtual-network-family",
        "instance-family",
        "all-resources",
    ],
)
def test_the_permissions_of_each_verb_match_those_of_the_iam_emulator(verb: str, resource: str) -> None:
    assert permissions_of(verb, resource) == evaluator.permissions_of(verb, resource) & PERMISSIONS


def missing(*texts: str, needed: tuple[str, ...] = tuple(sorted(MOVE))) -> list[str]:
    return missing_permissions(texts, GROUP, NAMES, COMPARTMENT, needed)


@pytest.mark.parametrize("features", [{f} for f in FEATURES])
def test_the_statements_of_a_feature_grant_all_permissions_that_it_needs(features: set[str]) -> None:
    needed = tuple(p for f in features for them in FEATURES[f].values() for p in them)

    assert missing(*statements(GROUP, COMPARTMENT, features), needed=needed) == []
    assert missing(needed=needed) == list(needed)


VNICS = ["VNIC_ASSIGN", "VNIC_READ", "VNIC_UNASSIGN"]
IPS = ["PRIVATE_IP_READ", "PRIVATE_IP_UPDATE"]


@pytest.mark.parametrize(
    ("statement", "lacking"),
    [
        ("allow dynamic-group web to use vnics in compartment prod", IPS),
        ("Allow dynamic-group 'Default'/'Web' to USE vnics in compartment id ocid1.compartment.x", IPS),
        ("allow dynamic-group other, web to use vnics in tenancy", IPS),
        ("allow dynamic-group id ocid1.group.y, id ocid1.group.x to use vnics in compartment acme", IPS),
        ("allow dynamic-group web to use virtual-network-family in tenancy", []),
        ("allow dynamic-group web to manage all-resources in compartment prod", []),
        ("allow dynamic-group web to inspect all-resources in tenancy", ["PRIVATE_IP_UPDATE", VNICS[0], VNICS[2]]),
        ("allow dynamic-group web to {VNIC_READ, vnic_assign} in tenancy", [*IPS, "VNIC_UNASSIGN"]),
        ("allow dynamic-group web to use vnics in tenancy where request.permission = 'VNIC_READ'", [*IPS, *VNICS[::2]]),
        ("allow dynamic-group web to use vnics in tenancy where request.permission != 'VNIC_READ'", [*IPS, VNICS[1]]),
        (
            "allow dynamic-group web to use vnics in tenancy where "
            "all {request.permission != 'VNIC_READ', request.permission != 'VNIC_ASSIGN'}",
            [*IPS, *VNICS[:2]],
        ),
        (
            "allow dynamic-group web to use vnics in tenancy where "
            "any {request.permission = \"VNIC_READ\", target.vnic.id = 'x'}",
            [*IPS, *VNICS[::2]],
        ),
    ],
)
def test_permissions_that_a_statement_grants_are_not_reported_as_missing(statement: str, lacking: list[str]) -> None:
    assert missing(statement) == sorted(lacking)


@pytest.mark.parametrize(
    "statement",
    [
        "allow any-user to use vnics in tenancy",
        "allow group web to use vnics in tenancy",
        "allow dynamic-group db to use vnics in tenancy",
        "allow dynamic-group 'Other'/'web' to use vnics in tenancy",
        "allow dynamic-group id web2 to use vnics in tenancy",
        "allow dynamic-group web to use vnics in compartment test",
        "allow dynamic-group web to use vnics in compartment prod:web",
        "allow dynamic-group web to grab vnics in tenancy",
        "allow dynamic-group web to use unicorns in tenancy",
        "allow dynamic-group web to use vnics in tenancy where "
        "all {request.permission='VNIC_READ', target.vnic.id='x'}",
        "allow dynamic-group web to use vnics in tenancy where "
        "any {target.a='1', all {target.b='1', request.permission='VNIC_READ', target.c='1'}}",
        "allow dynamic-group web to use vnics in tenancy where request.operation = 'UpdatePrivateIp'",
        "define tenancy other as ocid1.tenancy.y",
    ],
)
def test_a_policy_statement_that_may_not_apply_to_the_nodes_counts_as_granting_no_permission(statement: str) -> None:
    assert missing(statement) == sorted(MOVE)


def test_a_tag_limits_which_instances_may_be_stopped_and_its_statement_is_recognised() -> None:
    read, stop = statements(GROUP, COMPARTMENT, {"fence"}, tag="operations.cluster=web")

    assert read.endswith(
        f"to read instances in compartment id {COMPARTMENT} where any {{request.permission='INSTANCE_READ'}}"
    )
    assert stop.endswith(
        f"to use instances in compartment id {COMPARTMENT} "
        "where all {request.permission='INSTANCE_POWER_ACTIONS', target.resource.tag.operations.cluster='web'}"
    )
    assert is_statement(read)
    assert is_statement(stop)
    needed = ["INSTANCE_READ", "INSTANCE_POWER_ACTIONS"]
    assert missing_permissions([read, stop], GROUP, {}, COMPARTMENT, needed) == []
    assert missing_permissions([stop], GROUP, {}, COMPARTMENT, needed) == ["INSTANCE_READ"]


def test_the_iam_statement_for_fencing_stays_limited_to_named_permissions_even_with_the_whole_verbs_option() -> None:
    (statement,) = statements(GROUP, COMPARTMENT, {"fence"}, whole_verbs=True)

    assert "where any {request.permission='INSTANCE_READ'" in statement
