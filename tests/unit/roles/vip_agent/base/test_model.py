# SPDX-License-Identifier: GPL-3.0-or-later
"""Table-driven tests of `decide`, which chooses what a claim, release, monitor or audit does."""

from __future__ import annotations

import itertools

import pytest
from cloudvip.base.model import (
    Decision,
    LinkState,
    Observation,
    Operation,
    Outcome,
    Presence,
    Vip,
    decide,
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
        pytest.param(WELL, NO_CARRIER, False, (), BAD, BAD, id="no carrier"),
        pytest.param(WELL, GONE | NO_CARRIER, False, (), BAD, BAD, id="missing, no carrier"),
        pytest.param(NO_CARRIER, GONE, False, (), BAD, BAD, id="missing, no carrier on another"),
        pytest.param(WELL, {"link": LinkState.UNKNOWN}, False, (), OK, OK, id="carrier unknown"),
        pytest.param(WELL, NO_INTERFACE, False, (), BAD, BAD, id="one interface missing"),
        pytest.param(NO_INTERFACE, NO_INTERFACE, False, (), NO, NO, id="both interfaces missing"),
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
    acting = decide(Operation.MONITOR, observations, interrupted, repair=True)
    looking = decide(Operation.MONITOR, observations, interrupted)

    assert (acting.outcome, looking.outcome) == (recurring, probe)
    assert acting.add == back
    assert (acting.assign, acting.remove, looking.assign, looking.add, looking.remove) == ((), (), (), (), ())
    for decision in (acting, looking):
        assert decision.reason or decision.outcome is not BAD


@pytest.mark.parametrize(
    ("observation", "reason"),
    [
        (seen(B, local=ELSEWHERE), "address missing: 10.0.0.36 on ens6"),
        (seen(B, link=LinkState.NO_CARRIER), "10.0.0.36: interface ens6 has no carrier; is it up?"),
        (
            seen(B, local=ELSEWHERE, link=LinkState.MISSING),
            "10.0.0.36: no interface has the MAC address 02:00:17:00:00:06 (ens6); is it attached?",
        ),
    ],
)
def test_a_failed_monitor_names_the_address_and_what_is_wrong_with_it(observation: Observation, reason: str) -> None:
    assert decide(Operation.MONITOR, [seen(A), observation]).reason == reason


# Where the cloud has each of two VIPs, and what a recurring audit then does if the interfaces are healthy.
@pytest.mark.parametrize(
    ("first", "second", "outcome", "assign", "remove"),
    [
        (HERE, HERE, OK, (), ()),
        (HERE, UNKNOWN, OK, (), ()),
        (UNKNOWN, UNKNOWN, OK, (), ()),
        (UNKNOWN, HERE, OK, (), ()),
        (HERE, ELSEWHERE, OK, (B,), ()),
        (ELSEWHERE, HERE, OK, (A,), ()),
        # It is unknown whether the node holds any VIP or has lost all, so it neither reclaims nor releases.
        (ELSEWHERE, UNKNOWN, OK, (), ()),
        (UNKNOWN, ELSEWHERE, OK, (), ()),
        (ELSEWHERE, ELSEWHERE, NO, (), BOTH),
    ],
)
def test_an_audit_decides_to_reclaim_or_release_vips_from_where_the_cloud_has_assigned_them(
    first: Presence, second: Presence, outcome: Outcome, assign: tuple[Vip, ...], remove: tuple[Vip, ...]
) -> None:
    observations = [seen(A, cloud=first), seen(B, cloud=second)]

    acting = decide(Operation.AUDIT, observations, repair=True)
    looking = decide(Operation.AUDIT, observations)

    assert acting == Decision(outcome, acting.reason, assign=assign, remove=remove)
    assert looking == Decision(outcome, acting.reason)
    assert ("10.0.0.4 on ens5" in acting.reason) == (first is ELSEWHERE)
    assert ("10.0.0.36 on ens6" in acting.reason) == (second is ELSEWHERE)


def test_audit_does_not_reclaim_a_vip_that_was_reclaimed_too_often() -> None:
    observations = [seen(A, cloud=ELSEWHERE), seen(B, cloud=ELSEWHERE), seen(C, cloud=HERE)]

    decision = decide(Operation.AUDIT, observations, repair=True, no_reclaim=["10.0.0.4"])

    assert (decision.outcome, decision.assign) == (OK, (B,))
    assert "10.0.0.4 on ens5" in decision.reason


def test_audit_considers_the_claimed_vips_and_not_the_configured_ones() -> None:
    observations = [seen(A, cloud=ELSEWHERE), seen(B, claimed=False, local=ELSEWHERE, cloud=HERE)]

    assert decide(Operation.AUDIT, observations, repair=True).remove == (A,)


@pytest.mark.parametrize(("cloud", "repair"), list(itertools.product(Presence, (True, False))))
def test_audit_reports_an_interface_failure_whatever_the_cloud_says(cloud: Presence, repair: bool) -> None:
    observations = [seen(A, cloud=cloud, link=LinkState.NO_CARRIER)]

    assert decide(Operation.AUDIT, observations, repair=repair) == decide(
        Operation.MONITOR, observations, repair=repair
    )


@pytest.mark.parametrize(("cloud", "local", "claimed"), list(itertools.product(Presence, Presence, (True, False))))
def test_claim_always_assigns_in_the_cloud_and_adds_only_missing_addresses(
    cloud: Presence, local: Presence, claimed: bool
) -> None:
    decision = decide(Operation.CLAIM, [seen(A, claimed=claimed, cloud=cloud, local=local)])

    assert decision == Decision(Outcome.SUCCESS, assign=(A,), add=() if local is HERE else (A,))


@pytest.mark.parametrize(
    ("link", "refused"),
    [(LinkState.UP, False), (LinkState.UNKNOWN, False), (LinkState.NO_CARRIER, True), (LinkState.MISSING, True)],
)
def test_claim_is_refused_as_a_whole_if_one_interface_cannot_carry_it(link: LinkState, refused: bool) -> None:
    decision = decide(Operation.CLAIM, [seen(A, link=link), seen(B)])

    assert (decision.outcome is Outcome.FAILED) == refused
    assert (decision.assign == ()) == refused


def test_claim_removes_vips_that_are_no_longer_configured() -> None:
    assert decide(Operation.CLAIM, [seen(A), seen(B, wanted=False)]).remove == (B,)


@pytest.mark.parametrize(
    ("observation", "expected"),
    [
        pytest.param(seen(B), Decision(Outcome.SUCCESS), id="kept"),
        pytest.param(seen(B, local=ELSEWHERE), Decision(Outcome.SUCCESS), id="kept, monitor will say"),
        pytest.param(
            seen(B, claimed=False, local=ELSEWHERE), Decision(Outcome.SUCCESS, assign=(B,), add=(B,)), id="added"
        ),
        pytest.param(seen(B, claimed=False), Decision(Outcome.SUCCESS, assign=(B,)), id="added, already there"),
        pytest.param(seen(B, wanted=False), Decision(Outcome.SUCCESS, remove=(B,)), id="dropped"),
        pytest.param(
            seen(B, claimed=False, local=ELSEWHERE, link=LinkState.NO_CARRIER),
            Decision(Outcome.SUCCESS, refused=((B, "10.0.0.36: interface ens6 has no carrier; is it up?"),)),
            id="added, no carrier",
        ),
    ],
)
def test_applying_a_new_configuration_touches_only_the_vips_that_changed(
    observation: Observation, expected: Decision
) -> None:
    assert decide(Operation.APPLY, [seen(A), observation]) == expected
