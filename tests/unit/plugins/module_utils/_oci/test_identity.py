# SPDX-License-Identifier: GPL-3.0-or-later
"""The OCI identity client, with the real SDK against the emulated API."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest
import urllib3.util.connection
from ansible_collections.cloudvip.ha.plugins.module_utils._oci.dynamic_group import DynamicGroup, instances_rule
from ansible_collections.cloudvip.ha.plugins.module_utils._oci.errors import OciError
from ansible_collections.cloudvip.ha.plugins.module_utils._oci.iam_object import Store
from ansible_collections.cloudvip.ha.plugins.module_utils._oci.identity import IdentityApi
from ansible_collections.cloudvip.ha.plugins.module_utils._oci.permissions import statements

from lab import permissions
from lab.cloud.names import (
    COMPARTMENT_ID,
    FURTHER_DOMAIN,
    FURTHER_REGION,
    TENANCY_ID,
)
from lab.cloud.testing import running
from lab.topology import REALM_DOMAIN, REGION, Topology
from tests.unit.plugins.world import World

RULE = instances_rule(["ocid1.instance.a"])
GROUP: dict[str, Any] = {"description": "Nodes", "matching_rule": RULE}


@pytest.fixture(params=[None, FURTHER_DOMAIN])
def groups(world: World, request: pytest.FixtureRequest) -> Store[DynamicGroup]:
    return world.cloud.identity.dynamic_groups(TENANCY_ID, request.param)


def test_a_dynamic_group_can_be_created_found_updated_and_deleted(groups: Store[DynamicGroup]) -> None:
    assert groups.find("nodes") is None
    assert groups.all() == []

    made = groups.create("nodes", GROUP)
    assert (made.name, made.fields) == ("nodes", GROUP)
    assert made.id.startswith("ocid1.")
    found = groups.find("nodes")
    assert found is not None
    assert groups.latest(found) == made
    assert [(g.id, g.fields) for g in groups.all()] == [(made.id, GROUP)]

    changed = groups.update(made, {"description": "More nodes"})
    assert (changed.id, changed.description, changed.matching_rule) == (made.id, "More nodes", RULE)

    groups.delete(changed)
    assert groups.find("nodes") is None
    groups.delete(changed)


def test_a_dynamic_group_that_changed_since_it_was_read_is_neither_updated_nor_deleted(
    groups: Store[DynamicGroup],
) -> None:
    read = groups.create("nodes", GROUP)
    groups.update(read, {"description": "Theirs"})

    for change in (lambda: groups.update(read, {"description": "Ours"}), lambda: groups.delete(read)):
        with pytest.raises(OciError) as caught:
            change()
        assert (caught.value.kind, caught.value.status) == ("changed", 412)
    kept = groups.find("nodes")
    assert kept is not None
    assert kept.description == "Theirs"


def move(world: World) -> list[str]:
    """Create a dynamic group, and return the policy statements that let it move VIPs."""
    return statements(world.dynamic_group(), COMPARTMENT_ID, {"move"})


def test_a_policy_that_someone_else_changed_is_left_alone(world: World) -> None:
    policies = world.cloud.identity.policies(COMPARTMENT_ID)
    read = policies.create("move", {"description": "Move", "statements": move(world)})
    policies.update(read, {"description": "Theirs"})

    for change in (lambda: policies.update(read, {"description": "Ours"}), lambda: policies.delete(read)):
        with pytest.raises(OciError) as caught:
            change()
        assert caught.value.kind == "changed"
    kept = policies.find("move")
    assert kept is not None
    assert kept.description == "Theirs"


# ---- eventual consistency, errors, paging and the home region ----


def test_creating_a_dynamic_group_waits_while_iam_still_answers_404_for_it(world: World) -> None:
    groups = world.cloud.identity.dynamic_groups(TENANCY_ID, None)
    world.lab.fault(effect="status", status=404, path="/dynamicGroups/", method="GET", count=2)

    assert groups.create("nodes", GROUP).name == "nodes"


def test_creating_an_iam_policy_is_retried_until_iam_knows_its_dynamic_group(world: World) -> None:
    fields = {"description": "Move", "statements": move(world)}
    message = "The dynamic group specified in the policy statement does not exist under current compartment hierarchy."
    world.lab.fault(effect="status", status=400, path="/policies$", method="POST", message=message, count=3)
    world.calls()

    world.cloud.identity.policies(COMPARTMENT_ID).create("move", fields)

    assert world.calls() == [("POST", "policies")] * 4 + [("GET", "policies")]


def test_a_policy_that_iam_cannot_parse_is_refused_at_once(world: World) -> None:
    policies = world.cloud.identity.policies(COMPARTMENT_ID)

    with pytest.raises(OciError, match="CreatePolicy failed: 400 InvalidParameter"):
        policies.create("move", {"description": "x", "statements": ["please"]})

    assert world.calls() == [("POST", "policies")]


def test_the_error_detail_of_an_identity_domain_appears_in_the_message(world: World) -> None:
    groups = world.cloud.identity.dynamic_groups(TENANCY_ID, FURTHER_DOMAIN)

    with pytest.raises(OciError, match=r"failed: 400: Invalid matching rule '\?': .*"):
        groups.create("nodes", {**GROUP, "matching_rule": "?"})


def test_all_pages_of_the_dynamic_groups_of_an_identity_domain_are_read(world: World) -> None:
    groups = world.cloud.identity.dynamic_groups(TENANCY_ID, FURTHER_DOMAIN)
    names = [f"g{n:03}" for n in range(101)]
    for name in names:
        world.lab.call(world.lab.cloud.iam.create_dynamic_group, name, RULE, "d", None, None, FURTHER_DOMAIN)

    assert [g.name for g in groups.all()] == names


@pytest.fixture
def abroad(topology: Topology, keys: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[World]:
    """An emulated tenancy whose home region is not the configured one. Both regions' names lead to the emulator."""
    connect = urllib3.util.connection.create_connection
    with running(topology, keys, tls=True) as lab:
        port = int(lab.url.rpartition(":")[2])

        def connect_to_the_lab(_address: Any, *args: Any, **kwargs: Any) -> Any:
            return connect(("127.0.0.1", port), *args, **kwargs)

        monkeypatch.setattr("urllib3.util.connection.create_connection", connect_to_the_lab)
        monkeypatch.setenv("OCI_DEFAULT_REALM", REALM_DOMAIN)
        monkeypatch.setenv("REQUESTS_CA_BUNDLE", "")
        lab.cloud.iam.home_region = FURTHER_REGION
        yield World(lab, topology)


def local(world: World, **params: Any) -> IdentityApi:
    return world.session(endpoint=None, region=REGION, ca_bundle=str(world.lab.pki.ca_file), **params).identity


def asked(world: World, act: Callable[[], Any]) -> list[tuple[str, str]]:
    """Run `act`, and return the API calls that it made."""
    world.calls()
    act()
    return world.calls()


def test_changes_go_to_the_home_region_and_reads_do_not(abroad: World) -> None:
    groups = local(abroad).dynamic_groups(TENANCY_ID, None)

    assert asked(abroad, lambda: groups.find("nodes")) == [("GET", "dynamicGroups")]
    assert asked(abroad, lambda: groups.create("nodes", GROUP)) == [
        ("POST", "dynamicGroups"),
        ("GET", "tenancies"),
        ("POST", "dynamicGroups"),
        ("GET", "dynamicGroups"),
    ]
    made = groups.find("nodes")
    assert made is not None
    latest = groups.latest(made)
    assert asked(abroad, lambda: groups.update(latest, {"description": "Theirs"})) == [("PUT", "dynamicGroups")]


def test_the_error_names_the_permission_needed_to_look_up_the_home_region(abroad: World) -> None:
    abroad.lab.cloud.iam.granted = permissions.OCI["iam"].permissions

    with pytest.raises(OciError, match="`inspect tenancies`"):
        local(abroad).dynamic_groups(TENANCY_ID, None).create("nodes", GROUP)


def test_an_explicit_identity_endpoint_is_not_replaced_by_the_home_region(abroad: World) -> None:
    elsewhere = local(abroad, identity_endpoint=f"https://identity.{REGION}.oci.{REALM_DOMAIN}")

    with pytest.raises(OciError, match=r"go to your home region LA2 .* set `identity_endpoint` to that region's"):
        elsewhere.policies(COMPARTMENT_ID).create("move", {"description": "Move", "statements": move(abroad)})
