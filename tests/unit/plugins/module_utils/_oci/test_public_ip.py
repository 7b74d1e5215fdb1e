# SPDX-License-Identifier: GPL-3.0-or-later
"""The plan for public IPs."""

from __future__ import annotations

from dataclasses import replace
from typing import Any
from unittest.mock import call

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._oci.errors import PlanError
from ansible_collections.cloudvip.ha.plugins.module_utils._oci.public_ip import PublicIpRequest, parse, plan
from ansible_collections.cloudvip.ha.plugins.module_utils._oci.records import PublicIp

from tests.unit.plugins.planning import planned

WANTED = PublicIpRequest("web", "ip-1", "present", {"team": "x"}, "cloudvip_vips (web).public_ip")
UNWANTED = replace(WANTED, state="absent")
OURS = PublicIp("pip-1", "203.0.113.7", "ip-1", "RESERVED", "ASSIGNED", "web", {"team": "x"})
FREE = replace(OURS, private_ip_id=None, lifecycle_state="AVAILABLE")
CREATE = call.create_public_ip("c", private_ip_id="ip-1", display_name="web", tags={"team": "x"})
WAITS = "for the private IP"
ELSEWHERE = replace(OURS, id="pip-2", address="203.0.113.8", private_ip_id="ip-2")


@pytest.mark.parametrize(
    ("request_", "current", "action"),
    [
        pytest.param(WANTED, [], CREATE, id="create"),
        pytest.param(WANTED, [replace(OURS, tags={"team": "x", "cost": "7"})], None, id="more tags are left alone"),
        pytest.param(
            WANTED,
            [replace(OURS, tags={"cost": "7"})],
            call.update_public_ip(replace(OURS, tags={"cost": "7"}), {"tags": {"cost": "7", "team": "x"}}),
            id="a tag is added",
        ),
        pytest.param(
            WANTED, [replace(OURS, display_name="old")], None, id="what the private IP has is kept, with its name"
        ),
        pytest.param(
            WANTED, [ELSEWHERE, FREE], call.update_public_ip(FREE, {"private_ip_id": "ip-1"}), id="adopt the free one"
        ),
        pytest.param(WANTED, [replace(FREE, display_name="other")], CREATE, id="no other name"),
        pytest.param(replace(WANTED, private_ip_id=None), [], WAITS, id="create for what is to come"),
        pytest.param(replace(WANTED, private_ip_id=None), [FREE], WAITS, id="adopt for what is to come"),
        pytest.param(UNWANTED, [FREE], None, id="a free one may be for something else"),
    ],
)
def test_the_plan_makes_the_right_call_for_each_state_of_the_public_ip(
    request_: PublicIpRequest, current: list[PublicIp], action: Any
) -> None:
    assert [each or WAITS for each in planned(plan, "c", [request_], current).calls] == ([action] if action else [])


@pytest.mark.parametrize("current", [[], [OURS], [FREE], [replace(OURS, tags={})]])
@pytest.mark.parametrize("request_", [WANTED, UNWANTED])
def test_the_plan_makes_calls_exactly_when_its_diff_shows_a_change(
    request_: PublicIpRequest, current: list[PublicIp]
) -> None:
    todo = planned(plan, "c", [request_], current)

    assert bool(todo.calls) == todo.differs


@pytest.mark.parametrize(
    ("request_", "current", "problem"),
    [
        pytest.param(
            replace(WANTED, private_ip_id=None),
            [ELSEWHERE],
            "a public IP that is free; 203.0.113.8 (pip-2) is assigned to ip-2",
            id="assigned elsewhere, and not yet made",
        ),
        pytest.param(
            WANTED,
            [FREE, replace(FREE, id="pip-3")],
            "one reserved public IP of this name, not 203.0.113.7 (pip-1), 203.0.113.7 (pip-3). "
            "Rename all but the one that you mean",
            id="two to choose from",
        ),
        pytest.param(
            replace(UNWANTED, private_ip_id=None),
            [FREE, replace(FREE, id="pip-3")],
            "one reserved public IP of this name, not 203.0.113.7 (pip-1), 203.0.113.7 (pip-3). "
            "Rename all but the one that you mean",
            id="two to delete",
        ),
    ],
)
def test_a_public_ip_that_is_assigned_elsewhere_or_ambiguous_is_refused_and_named(
    request_: PublicIpRequest, current: list[PublicIp], problem: str
) -> None:
    with pytest.raises(PlanError) as caught:
        planned(plan, "c", [request_], current)

    assert caught.value.problems == [f"cloudvip_vips (web).public_ip = 'web': expected {problem}"]


def test_the_problems_of_all_requests_are_reported_at_once() -> None:
    other = replace(WANTED, display_name="db", private_ip_id="ip-3")

    with pytest.raises(PlanError) as caught:
        planned(plan, "c", [WANTED, other], [ELSEWHERE, replace(ELSEWHERE, display_name="db")])

    assert len(caught.value.problems) == 2


def param(**changes: Any) -> dict[str, Any]:
    given = {"display_name": "web", "private_ip_id": "ip-1", "subnet_id": None, "state": "present"}
    return {**given, "tags": None, "label": None, **changes}


@pytest.mark.parametrize(
    ("params", "problem"),
    [
        ([param(), param(private_ip_id="ip-2")], "expected once, public_ips[0].display_name has this name too"),
        (
            [param(), param(display_name="db")],
            "expected a private_ip_id of its own, public_ips[0].display_name has ip-1 too",
        ),
    ],
)
def test_unusable_options_are_refused(params: list[dict[str, Any]], problem: str) -> None:
    with pytest.raises(PlanError) as caught:
        parse(params, predict=False)

    assert [p.split(": ")[1] for p in caught.value.problems] == [problem]
