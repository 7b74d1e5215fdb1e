# SPDX-License-Identifier: GPL-3.0-or-later
"""With Pacemaker in an exclusive cloud, a holder without quorum keeps its VIPs, and never harms a majority."""

import pytest

from tests.unit.agent.faults import cases
from tests.unit.agent.faults.cases import LONG, START, Case, Fault, vip
from tests.unit.agent.faults.pacemaker import Pacemaker
from tests.unit.agent.faults.properties import play

ALL, VIPS, LATER = ("n1", "n2", "n3"), (vip(0), vip(1)), START + LONG


@pytest.fixture
def played(monkeypatch, tmp_path):
    def played(*faults, **more):
        cluster = play(Case(ALL, VIPS, faults, **more), Pacemaker, monkeypatch, tmp_path)
        assert cluster.problems == []
        return cluster

    return played


def outages(cluster, since=START):
    return [at for each in VIPS for at, is_up in cluster.answers[each] if at >= since and not is_up]


def turns(cluster):
    return [name for _at, name in cluster.turns["main"]]


@pytest.mark.parametrize("more", [(), (Fault(cases.API_DOWN, ALL, START, LATER),)], ids=["with the API", "without"])
def test_the_holder_serves_on_while_both_standbys_are_down_and_when_they_return(played, more):
    cluster = played(Fault(cases.DEAD, ALL[1:], START, LATER), *more)

    assert (outages(cluster), turns(cluster)) == ([], ["n1"])


@pytest.mark.parametrize("more", [{"served": ("main",)}, {"cloud": "none"}], ids=["a service", "a plain network"])
def test_a_holder_without_quorum_stops_what_could_be_served_twice(played, more):
    assert outages(played(Fault(cases.DEAD, ALL[1:], START, LATER), **more))


@pytest.mark.parametrize("seconds", [8, 40, LONG])
@pytest.mark.parametrize("has_api", [True, False])
def test_the_majority_keeps_the_vips_of_a_holder_that_was_cut_off(played, has_api, seconds):
    kinds = (cases.SPLIT,) if has_api else (cases.SPLIT, cases.API_HANGS)

    cluster = played(*(Fault(kind, ("n1",), START, START + seconds) for kind in kinds))

    assert (outages(cluster), turns(cluster)) == ([], ["n1", "n2"])


def test_a_holder_that_is_cut_off_serves_until_the_majority_gets_the_api_back(played):
    cluster = played(Fault(cases.SPLIT, ("n1",), START, LATER), Fault(cases.API_DOWN, ALL, START, START + 90))

    assert outages(cluster) == []
    assert {cluster.server(each).name for each in VIPS} == {turns(cluster)[-1]} != {"n1"}
