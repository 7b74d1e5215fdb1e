# SPDX-License-Identifier: GPL-3.0-or-later
"""The module `oci_dynamic_group`."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.cloudvip.ha.plugins.modules.oci_dynamic_group import main

from lab.cloud.names import FURTHER_DOMAIN, TENANCY_ID
from tests.unit.plugins.modules.conftest import Run
from tests.unit.plugins.world import World

WANTED: dict[str, Any] = {"name": "nodes", "instance_ids": ["b", "a"], "description": "Nodes"}
RULE = "ANY {instance.id = 'a', instance.id = 'b'}"


def test_creating_a_dynamic_group_is_idempotent(world: World, run: Run) -> None:
    predicted = run(main, world.connect, **WANTED, check=True)
    first = run(main, world.connect, **WANTED)
    world.calls()
    second = run(main, world.connect, **WANTED)

    # A listing omits the matching rule, so the group is also read by its ID.
    assert world.calls() == [("GET", "dynamicGroups")] * 3
    made = world.cloud.identity.dynamic_groups(TENANCY_ID, None).find("nodes")
    assert made is not None
    assert predicted["changed"] is first["changed"] is True
    assert predicted["dynamic_group"] == {**first["dynamic_group"], "id": None}
    assert first["dynamic_group"] == {
        "id": made.id,
        "name": "nodes",
        "description": "Nodes",
        "matching_rule": RULE,
        "domain": "Default",
    }
    assert first["diff"] == {"before": {}, "after": {"description": "Nodes", "matching_rule": RULE}}
    assert (second["changed"], second["dynamic_group"]) == (False, first["dynamic_group"])


def test_the_matching_rule_is_updated_when_instance_ids_changes(world: World, run: Run) -> None:
    first = run(main, world.connect, **WANTED)

    second = run(main, world.connect, name="nodes", instance_ids=["c", "a", "b"])

    assert second["changed"] is True
    assert second["dynamic_group"]["id"] == first["dynamic_group"]["id"]
    assert second["diff"]["after"]["matching_rule"] == RULE.replace("}", ", instance.id = 'c'}")
    made = world.cloud.identity.dynamic_groups(TENANCY_ID, None).find("nodes")
    assert made is not None
    assert (made.matching_rule, made.description) == (second["dynamic_group"]["matching_rule"], "Nodes")


@pytest.mark.parametrize(
    ("members", "rule"),
    [
        ({"matching_rule": "ANY {instance.compartment.id = 'c', instance.id = 'a'}"}, None),
        ({"member_compartment_id": "c"}, "ALL {instance.compartment.id = 'c'}"),
        ({"member_tag": {"namespace": "ops", "key": "role", "value": "web"}}, "ALL {tag.ops.role.value = 'web'}"),
    ],
)
def test_members_can_be_given_by_matching_rule_compartment_or_tag(
    world: World, run: Run, members: dict[str, Any], rule: str | None
) -> None:
    first = run(main, world.connect, name="nodes", **members)
    second = run(main, world.connect, name="nodes", **members)

    made = world.cloud.identity.dynamic_groups(TENANCY_ID, None).find("nodes")
    assert made is not None
    assert (made.matching_rule, made.description) == (rule or members["matching_rule"], "Managed by Ansible")
    assert (first["changed"], second["changed"]) == (True, False)


def test_an_equivalent_matching_rule_is_not_rewritten(world: World, run: Run) -> None:
    theirs = run(main, world.connect, name="nodes", matching_rule="Any {instance.id='b',instance.id='a'}")

    again = run(main, world.connect, name="nodes", instance_ids=["a", "b"])

    assert (again["changed"], again["dynamic_group"]) == (False, theirs["dynamic_group"])


def test_a_dynamic_group_in_a_non_default_identity_domain_is_created_updated_and_deleted(
    world: World, run: Run
) -> None:
    there = {**WANTED, "domain": FURTHER_DOMAIN}
    groups = world.cloud.identity.dynamic_groups(TENANCY_ID, FURTHER_DOMAIN)

    first = run(main, world.connect, **there)
    again = run(main, world.connect, **there)
    fewer = run(main, world.connect, **{**there, "instance_ids": ["a"]})

    assert (first["changed"], again["changed"], fewer["changed"]) == (True, False, True)
    assert first["dynamic_group"]["domain"] == FURTHER_DOMAIN
    made = groups.find("nodes")
    assert made is not None
    assert (made.id, made.matching_rule) == (first["dynamic_group"]["id"], "ANY {instance.id = 'a'}")
    assert world.cloud.identity.dynamic_groups(TENANCY_ID, None).all() == []
    deleted = run(main, world.connect, name="nodes", domain=FURTHER_DOMAIN, state="absent")
    assert (deleted["changed"], deleted["dynamic_group"]) == (True, None)
    assert groups.find("nodes") is None


def test_the_error_names_an_unknown_identity_domain(world: World, run: Run) -> None:
    assert "domain = 'Nowhere'" in run(main, world.connect, **WANTED, domain="Nowhere")["msg"]


@pytest.mark.parametrize(
    ("options", "text"),
    [
        ({}, "are missing: instance_ids, member_compartment_id, member_tag, matching_rule"),
        ({"instance_ids": []}, "instance_ids = []: expected at least one instance OCID"),
        ({"member_compartment_id": " "}, "member_compartment_id = ' ': expected a text that is not empty"),
        ({"matching_rule": ""}, "matching_rule = '': expected a text that is not empty"),
        ({"instance_ids": ["a"], "matching_rule": "x"}, "mutually exclusive"),
        ({"member_compartment_id": "c", "member_tag": {"namespace": "a", "key": "b", "value": "c"}}, "mutually"),
        ({"member_tag": {"namespace": "ops", "key": "role"}}, "missing required arguments: value found in member_tag"),
    ],
)
def test_missing_empty_or_conflicting_member_options_are_refused(
    world: World, run: Run, options: dict[str, Any], text: str
) -> None:
    assert text in run(main, world.connect, name="nodes", **options)["msg"]


def test_each_empty_or_quoted_part_of_the_member_tag_is_reported(world: World, run: Run) -> None:
    answer = run(main, world.connect, name="nodes", member_tag={"namespace": "ops", "key": "", "value": "it's"})

    assert answer["problems"] == [
        "member_tag.key = '': expected a text that is not empty and has no quotes",
        """member_tag.value = "it's": expected a text that is not empty and has no quotes""",
    ]


@pytest.mark.parametrize("check", [True, False])
def test_a_name_that_differs_by_case_alone_is_refused(world: World, run: Run, check: bool) -> None:
    run(main, world.connect, **WANTED)

    answer = run(main, world.connect, **{**WANTED, "name": "NODES"}, check=check)

    assert (
        "name = 'NODES': expected a name that does not differ from 'nodes', which exists, by upper and lower"
        in answer["msg"]
    )


def test_without_permission_the_error_describes_the_group_that_an_administrator_must_create(
    world: World, run: Run
) -> None:
    world.lab.fault(effect="status", status=404, method="POST", path="/dynamicGroups")

    answer = run(main, world.connect, **WANTED)

    assert "DYNAMIC_GROUP_CREATE" in answer["msg"]
    assert f"set 'nodes' as follows, and run again: description: Nodes; matching rule: {RULE}" in answer["msg"]
