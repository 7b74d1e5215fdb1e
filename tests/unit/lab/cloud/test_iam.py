# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

from collections.abc import Callable
from typing import Any

import pytest

from lab.cloud.errors import ApiError
from lab.cloud.iam import MAX_LAG, Iam
from lab.cloud.names import COMPARTMENT_ID, FURTHER_DOMAIN, TENANCY_ID

VNICS = "to use vnics in compartment cloudvip"


class Clock:
    def __init__(self) -> None:
        self.now = 0.0

    def __call__(self) -> float:
        return self.now


@pytest.fixture
def clock() -> Clock:
    return Clock()


@pytest.fixture
def iam(clock: Clock) -> Iam:
    made = Iam()
    made.clock = clock
    return made


def refusal(change: Callable[..., Any], *args: Any, **kwargs: Any) -> tuple[int, str]:
    with pytest.raises(ApiError) as caught:
        change(*args, **kwargs)
    return caught.value.status, caught.value.code


def may(iam: Iam, instance_id: str) -> bool:
    return iam.permitted(instance_id, "VNIC_READ", COMPARTMENT_ID, {})


def test_changes_of_dynamic_groups_and_policies_apply_to_the_next_request(iam: Iam) -> None:
    group = iam.create_dynamic_group("g", "instance.id = 'one'", "d")
    record = iam.create_policy(COMPARTMENT_ID, "p", "d", [f"allow dynamic-group id {group.id} {VNICS}"])
    assert (may(iam, "one"), may(iam, "two")) == (True, False)
    iam.update_dynamic_group(group.id, {"matching_rule": "instance.id = 'two'"})
    assert (may(iam, "one"), may(iam, "two")) == (False, True)
    iam.delete_policy(record.id)
    assert not may(iam, "two")


@pytest.mark.parametrize(
    ("compartment", "statement"),
    [
        (COMPARTMENT_ID, "nonsense"),
        (COMPARTMENT_ID, "allow dynamic-group id ocid1.dynamicgroup.none to use vnics in compartment cloudvip"),
        (COMPARTMENT_ID, f"allow dynamic-group nobody {VNICS}"),
        (COMPARTMENT_ID, f"allow dynamic-group '{FURTHER_DOMAIN}'/'g' {VNICS}"),
        (COMPARTMENT_ID, f"allow dynamic-group 'Nowhere'/'g' {VNICS}"),
        (COMPARTMENT_ID, "allow dynamic-group g to use vnics in compartment elsewhere"),
        (COMPARTMENT_ID, "allow dynamic-group g to use vnics in compartment id ocid1.compartment.none"),
        (COMPARTMENT_ID, "allow dynamic-group g to use vnics in tenancy"),
        (COMPARTMENT_ID, f"allow dynamic-group g to use vnics in compartment id {TENANCY_ID}"),
        (TENANCY_ID, "allow dynamic-group g to use vnics in compartment elsewhere"),
    ],
)
def test_a_policy_with_a_bad_statement_is_refused(iam: Iam, compartment: str, statement: str) -> None:
    iam.create_dynamic_group("g", "instance.id = 'x'", "d")
    assert refusal(iam.create_policy, compartment, "p", "d", [statement]) == (400, "InvalidParameter")
    assert not iam.policies


def test_duplicate_dynamic_group_or_policy_names_and_invalid_matching_rules_are_refused(iam: Iam) -> None:
    group = iam.create_dynamic_group("g", "instance.id = 'x'", "d")
    assert refusal(iam.create_dynamic_group, "G", "instance.id = 'x'", "d") == (409, "IdcsConversionError")
    assert refusal(iam.create_dynamic_group, "h", "instance.name = 'x'", "d") == (400, "InvalidParameter")
    assert refusal(iam.update_dynamic_group, group.id, {"matching_rule": "?"}) == (400, "InvalidParameter")
    allow = "allow dynamic-group g to use vnics in tenancy"
    iam.create_policy(TENANCY_ID, "p", "d", [allow])
    assert refusal(iam.create_policy, TENANCY_ID, "P", "d", [allow]) == (409, "PolicyAlreadyExists")


@pytest.mark.parametrize("by", ["name", "id"])
def test_a_policy_can_name_a_dynamic_group_of_another_identity_domain_by_qualified_name_or_id(
    iam: Iam, by: str
) -> None:
    iam.create_dynamic_group("g", "instance.id = 'classic'", "d")
    group = iam.create_dynamic_group("g", "instance.id = 'one'", "d", domain=FURTHER_DOMAIN)
    subject = {"name": f"'{FURTHER_DOMAIN.upper()}'/'g'", "id": f"id {group.id}"}[by]
    iam.create_policy(COMPARTMENT_ID, "p", "d", [f"allow dynamic-group {subject} {VNICS}"])
    assert (may(iam, "one"), may(iam, "classic")) == (True, False)


def test_an_iam_change_is_visible_at_once_but_takes_effect_only_after_the_lag(iam: Iam, clock: Clock) -> None:
    group = iam.create_dynamic_group("g", "instance.id = 'one'", "d")
    iam.lag = lambda: 30.0
    statement = f"allow dynamic-group id {group.id} {VNICS}"
    clock.now = 29
    assert group.id in iam.dynamic_groups
    assert refusal(iam.create_policy, COMPARTMENT_ID, "p", "d", [statement]) == (400, "InvalidParameter")
    clock.now = 30
    iam.create_policy(COMPARTMENT_ID, "p", "d", [statement])
    clock.now = 59
    assert not may(iam, "one")
    clock.now = 60
    assert may(iam, "one")
    iam.update_dynamic_group(group.id, {"matching_rule": "instance.id = 'two'"})
    clock.now = 89
    assert (may(iam, "one"), may(iam, "two")) == (True, False)
    clock.now = 90
    assert (may(iam, "one"), may(iam, "two")) == (False, True)


def test_earlier_iam_states_are_kept_for_the_maximum_lag(iam: Iam, clock: Clock) -> None:
    group = iam.create_dynamic_group("g", "instance.id = 'old'", "d")
    iam.create_policy(COMPARTMENT_ID, "p", "d", [f"allow dynamic-group id {group.id} {VNICS}"])
    iam.lag = lambda: MAX_LAG
    for moment in (MAX_LAG, 2 * MAX_LAG, 2 * MAX_LAG + 1):
        clock.now = moment
        iam.update_dynamic_group(group.id, {"matching_rule": f"instance.id = '{moment}'"})
    assert may(iam, str(MAX_LAG))
