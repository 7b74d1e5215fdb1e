# SPDX-License-Identifier: GPL-3.0-or-later
"""The module `oci_policy`."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._oci.permissions import statements
from ansible_collections.cloudvip.ha.plugins.modules.oci_policy import main

from lab.cloud.names import COMPARTMENT_ID
from tests.unit.plugins.modules.conftest import Run
from tests.unit.plugins.world import World

GONE = {"name": "move", "compartment_id": COMPARTMENT_ID, "state": "absent"}


@pytest.fixture
def wanted(world: World) -> dict[str, Any]:
    """The module's options for a policy whose dynamic group exists."""
    texts = statements(world.dynamic_group(), COMPARTMENT_ID, {"move"})
    return {"name": "move", "compartment_id": COMPARTMENT_ID, "description": "Move", "statements": texts}


def test_creating_an_iam_policy_is_idempotent(world: World, run: Run, wanted: dict[str, Any]) -> None:
    predicted = run(main, world.connect, **wanted, check=True)
    first = run(main, world.connect, **wanted)
    world.calls()
    second = run(main, world.connect, **{**wanted, "statements": wanted["statements"][::-1]})

    assert world.calls() == [("GET", "policies")] * 2
    made = world.cloud.identity.policies(COMPARTMENT_ID).find("move")
    assert made is not None
    assert predicted["changed"] is first["changed"] is True
    assert predicted["policy"] == {**first["policy"], "id": None}
    assert first["policy"] == {
        "id": made.id,
        "name": "move",
        "description": "Move",
        "statements": wanted["statements"],
    }
    assert first["diff"]["before"] == {}
    assert (second["changed"], second["policy"]) == (False, first["policy"])


def test_broader_statements_in_an_existing_iam_policy_are_replaced_with_the_requested_ones(
    world: World, run: Run, wanted: dict[str, Any]
) -> None:
    wide = ["allow dynamic-group nodes to manage virtual-network-family in compartment cloudvip"]
    first = run(main, world.connect, **{**wanted, "statements": wide, "description": "Wide"})

    second = run(main, world.connect, **wanted)

    assert second["changed"] is True
    assert second["policy"]["id"] == first["policy"]["id"]
    assert (second["diff"]["before"]["statements"], second["diff"]["after"]["statements"]) == (
        wide,
        wanted["statements"],
    )
    made = world.cloud.identity.policies(COMPARTMENT_ID).find("move")
    assert made is not None
    assert (list(made.statements), made.description) == (wanted["statements"], "Move")


def test_a_policy_is_read_again_before_an_update_so_a_concurrent_change_is_seen(
    world: World, run: Run, wanted: dict[str, Any], monkeypatch: pytest.MonkeyPatch
) -> None:
    run(main, world.connect, **{**wanted, "description": "Old"})
    policies = world.cloud.identity.policies(COMPARTMENT_ID)
    find = type(policies).find

    def find_and_be_overtaken(store: Any, name: str) -> Any:
        found = find(store, name)
        if found.description == "Old":
            store.update(store.latest(found), {"description": wanted["description"]})
            world.calls()
        return found

    monkeypatch.setattr(type(policies), "find", find_and_be_overtaken)

    assert run(main, world.connect, **wanted)["policy"]["description"] == wanted["description"]
    assert set(world.calls()) == {("GET", "policies")}


def test_deleting_an_iam_policy_is_idempotent(world: World, run: Run, wanted: dict[str, Any]) -> None:
    run(main, world.connect, **wanted)

    predicted = run(main, world.connect, **GONE, check=True)
    assert world.cloud.identity.policies(COMPARTMENT_ID).find("move") is not None
    answer = run(main, world.connect, **GONE)

    assert predicted["changed"] is answer["changed"] is True
    assert (answer["policy"], answer["diff"]["before"]["description"], answer["diff"]["after"]) == (None, "Move", {})
    assert world.cloud.identity.policies(COMPARTMENT_ID).find("move") is None
    assert run(main, world.connect, **GONE)["changed"] is False


def test_a_policy_needs_statements(world: World, run: Run) -> None:
    answer = run(main, world.connect, name="move", compartment_id=COMPARTMENT_ID)

    assert "all of the following are missing: statements" in answer["msg"]
