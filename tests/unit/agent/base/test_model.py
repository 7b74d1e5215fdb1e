# SPDX-License-Identifier: GPL-3.0-or-later
"""Table-driven tests of what a monitor and an audit decide."""

from __future__ import annotations

import pytest
from cloudvip.base.model import (
    LinkState,
    Observation,
    Outcome,
    Presence,
    Vip,
    decide_audit,
    decide_monitor,
)

A = Vip("a", "10.0.0.4", 28, "ens5", "02:00:17:00:00:05")
B = Vip("b", "10.0.0.36", 28, "ens6", "02:00:17:00:00:06")
C = Vip("c", "2001:db8::4", 64, "ens6", "02:00:17:00:00:06")
HERE, ELSEWHERE, UNKNOWN = Presence.HERE, Presence.ELSEWHERE, Presence.UNKNOWN


def seen(
    vip: Vip,
    *,
    wanted: bool = True,
    claimed: bool = True,
    cloud: Presence = UNKNOWN,
    local: Presence = HERE,
    link: LinkState = LinkState.UP,
) -> Observation:
    return Observation(vip, wanted, claimed, cloud, local, link)


BOTH = (A, B)
NO, OK, BAD = Outcome.NOT_RUNNING, Outcome.SUCCESS, Outcome.FAILED


# How a VIP differs from one that is served.
WELL = {}
GONE = {"local": ELSEWHERE}
UNREADABLE = {"local": UNKNOWN}
NO_CARRIER = {"link": LinkState.NO_CARRIER}
NO_INTERFACE = {**GONE, "link": LinkState.MISSING}
UNCLAIMED = {"claimed": False}


# back: the VIPs that a recurring monitor restores. recurring: its outcome. probe: the outcome without repairs.
@pytest.mark.parametrize(
    ("first", "second", "interrupted", "back", "recurring", "probe"),
    [
        pytest.param(WELL, WELL, False, (), OK, OK, id="all there"),
        pytest.param(WELL, GONE, False, (B,), OK, BAD, id="one missing"),
        pytest.param(GONE, GONE, False, BOTH, OK, NO, id="all missing"),
        pytest.param(WELL, NO_CARRIER, False, (), OK, OK, id="no carrier"),
        pytest.param(WELL, GONE | NO_CARRIER, False, (), OK, OK, id="missing, no carrier"),
        pytest.param(NO_CARRIER, GONE, False, (B,), OK, BAD, id="missing, no carrier on another"),
        pytest.param(WELL, {"link": LinkState.UNKNOWN}, False, (), OK, OK, id="carrier unknown"),
        pytest.param(WELL, NO_INTERFACE, False, (), OK, OK, id="one interface missing"),
        pytest.param(NO_INTERFACE, NO_INTERFACE, False, (), OK, OK, id="both interfaces missing"),
        pytest.param(UNREADABLE, UNREADABLE, False, (), OK, OK, id="claimed, unreadable"),
        pytest.param(WELL, UNCLAIMED | GONE, False, (), OK, OK, id="a new one is not counted"),
        pytest.param(WELL, {"wanted": False} | GONE, False, (B,), OK, BAD, id="a dropped one is counted"),
        pytest.param(UNCLAIMED | GONE, UNCLAIMED | GONE, False, (), NO, NO, id="no claim, nothing there"),
        pytest.param(UNCLAIMED | UNREADABLE, UNCLAIMED | UNREADABLE, False, (), NO, NO, id="no claim, unreadable"),
        pytest.param(UNCLAIMED, UNCLAIMED, False, (), BAD, BAD, id="no claim, yet all there"),
        pytest.param(UNCLAIMED, UNCLAIMED | GONE, False, (), BAD, BAD, id="no claim, a part there"),
        pytest.param(UNCLAIMED, UNCLAIMED, True, (), BAD, BAD, id="claim cut short, all there"),
        pytest.param(UNCLAIMED | GONE, UNCLAIMED | GONE, True, (), NO, NO, id="claim cut short, nothing there"),
    ],
)
def test_a_monitor_decides_its_result_and_which_vips_to_add_back_from_the_interface_state(
    first: dict[str, object],
    second: dict[str, object],
    interrupted: bool,
    back: tuple[Vip, ...],
    recurring: Outcome,
    probe: Outcome,
) -> None:
    observations = [seen(A, **first), seen(B, **second)]
    acting = decide_monitor(observations, interrupted, repair=True)
    looking = decide_monitor(observations, interrupted)

    assert (acting.outcome, looking.outcome) == (recurring, probe)
    assert acting.add == back
    assert (acting.assign, looking.assign, looking.add) == ((), (), ())
    for decision in (acting, looking):
        assert decision.reason or decision.outcome is not BAD


def test_a_failed_monitor_names_the_missing_address():
    assert decide_monitor([seen(A), seen(B, local=ELSEWHERE)]).reason == "address missing: 10.0.0.36 on ens6"


# Where the cloud has each of two VIPs, and what a recurring audit then does if the interfaces are healthy.
@pytest.mark.parametrize(
    ("first", "second", "outcome", "assign"),
    [
        (HERE, HERE, OK, ()),
        (HERE, UNKNOWN, OK, ()),
        (UNKNOWN, UNKNOWN, OK, ()),
        (UNKNOWN, HERE, OK, ()),
        (HERE, ELSEWHERE, OK, (B,)),
        (ELSEWHERE, HERE, OK, (A,)),
        # It is unknown whether the node holds any VIP or has lost all, so it neither reclaims nor releases.
        (ELSEWHERE, UNKNOWN, OK, ()),
        (UNKNOWN, ELSEWHERE, OK, ()),
        (ELSEWHERE, ELSEWHERE, NO, ()),
    ],
)
def test_an_audit_decides_to_reclaim_or_release_vips_from_where_the_cloud_has_assigned_them(
    first: Presence, second: Presence, outcome: Outcome, assign: tuple[Vip, ...]
) -> None:
    observations = [seen(A, cloud=first), seen(B, cloud=second)]

    acting = decide_audit(observations)

    assert (acting.outcome, acting.assign) == (outcome, assign)
    assert ("10.0.0.4 on ens5" in acting.reason) == (first is ELSEWHERE)
    assert ("10.0.0.36 on ens6" in acting.reason) == (second is ELSEWHERE)


def test_audit_does_not_reclaim_a_vip_that_was_reclaimed_too_often() -> None:
    observations = [seen(A, cloud=ELSEWHERE), seen(B, cloud=ELSEWHERE), seen(C, cloud=HERE)]

    decision = decide_audit(observations, no_reclaim=["10.0.0.4"])

    assert (decision.outcome, decision.assign) == (OK, (B,))
    assert "10.0.0.4 on ens5" in decision.reason
