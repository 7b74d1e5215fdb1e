# SPDX-License-Identifier: GPL-3.0-or-later
"""How `cloudvip move` gets the verdicts of the other nodes, and which target it chooses by them."""

import json

import pytest
from cloudvip.base.findings import failure
from cloudvip.base.generation import Generation
from cloudvip.base.model import Claim, Vip
from cloudvip.engines.reply import VerdictReason, VerdictReply, decode_reply
from cloudvip.engines.steering import MoveError
from cloudvip.report.inquiry import ready_first
from cloudvip.report.verdict import UNSERVED
from hypothesis import given
from hypothesis import strategies as st

from tests.unit.roles.vip_agent.asking import WELL, Cluster
from tests.unit.roles.vip_agent.fakes import POD1

BROKEN = failure("token", "is refused", "renew it")
SICK = failure("ens5", "no carrier", "attach it")._replace(kind=UNSERVED, groups=("main",))
LACKING = WELL._replace(unserved={"main": ["10.0.0.4"]}, why="no carrier")
OLDER = WELL._replace(generation=Generation(vips="r1"))


@pytest.fixture
def pair(tmp_path, monkeypatch):
    return Cluster(tmp_path, monkeypatch, ["n2"])


@pytest.fixture
def three(tmp_path, monkeypatch):
    return Cluster(tmp_path, monkeypatch)


def test_one_examination_decides_about_all_groups_and_each_by_its_own_causes(three):
    three.peers["n2"].findings, three.peers["n2"].health = [SICK], LACKING
    targets = three.targets()

    assert [targets.steering(group, "").target for group in ("main", "db")] == ["n3", "n2"]
    assert [peer.examinations for peer in three.peers.values()] == [1, 1]


def test_an_unfit_node_is_the_last_choice_of_the_election_that_follows_and_not_for_ever(three):
    unfit = three.peers["n2"]
    unfit.findings = [BROKEN]

    three.targets().steering("main", "")

    assert [peer.responder.last_choice(False) for peer in three.peers.values()] == [{"main", "db"}, set()]
    three.clock.sleep(60)
    unfit.responder.step()
    assert (unfit.responder.last_choice(False), unfit.examinations) == (set(), 1)


def test_each_command_gets_a_new_verdict(pair):
    pair.targets().steering("main", "")
    pair.peers["n2"].findings = [BROKEN]

    with pytest.raises(MoveError, match=r"n2 would not take over: token: is refused \(renew it\).*--force"):
        pair.targets().steering("main", "")


@pytest.mark.parametrize(("is_temporary", "least", "most"), [(False, 3, 5), (True, 20, 25)])
def test_only_a_temporary_cause_is_awaited(pair, is_temporary, least, most):
    pair.peers["n2"].findings, began = [BROKEN._replace(temporary=is_temporary)], pair.clock.monotonic()

    with pytest.raises(MoveError):
        pair.targets().steering("main", "")

    assert least <= pair.clock.monotonic() - began <= most


def test_a_node_whose_examination_hangs_is_no_target(three):
    three.peers["n2"].seconds = 3600

    assert three.targets().steering("main", "").target == "n3"


def test_a_slow_examination_is_awaited_while_the_unfit_node_stays_the_last_choice_but_not_at_shutdown(three):
    three.peers["n2"].findings, three.peers["n3"].seconds = [BROKEN], 50

    assert three.targets().steering("main", "").target == "n3"
    assert three.peers["n2"].responder.last_choice(False)
    with pytest.raises(MoveError, match=r"n3 .*has not finished"):
        three.targets(at_shutdown=True).steering("main", "")


def test_a_defect_that_the_holder_has_too_is_no_objection(pair):
    pair.peers["n2"].findings, pair.peers["n2"].health, pair.own = [SICK], LACKING, LACKING

    assert pair.targets().steering("main", "").target == "n2"


def test_only_a_routed_group_needs_the_connections(pair):
    pair.peers["n2"].health = WELL._replace(connections="conntrackd does not answer")

    assert pair.targets().steering("db", "").target == "n2"
    with pytest.raises(MoveError, match="lose the connections"):
        pair.targets().steering("main", "")


def test_a_standby_that_catches_up_during_a_slow_examination_gets_the_group(pair):
    peer, soon = pair.peers["n2"], pair.clock.monotonic() + 4
    peer.seconds = 25
    pair.told = lambda: {"n2": WELL._replace(connections="behind" if pair.clock.monotonic() < soon else "")}

    assert pair.targets().steering("main", "").target == "n2"


def test_a_standby_that_loses_the_connections_during_its_examination_is_refused(pair):
    soon = pair.clock.monotonic() + 1
    pair.told = lambda: {"n2": WELL._replace(connections="" if pair.clock.monotonic() < soon else "behind")}

    with pytest.raises(MoveError, match="lose the connections"):
        pair.targets().steering("main", "")


@pytest.mark.parametrize("health", [OLDER, None], ids=["a router", "without a health service"])
def test_a_node_of_an_older_version_still_gets_a_group(pair, health):
    pair.own = WELL._replace(generation=Generation(1, "one", "r1"))
    pair.peers["n2"].health, pair.peers["n2"].replies = health, False
    pair.run_health_service()

    assert pair.targets().steering("main", "").target == "n2"


@pytest.mark.parametrize(
    ("values", "cause"),
    [
        ({"generation": Generation(vips="r0")}, "missed a change"),
        ({"unserved": LACKING.unserved, "why": "no carrier"}, "no carrier"),
        ({"ineligible": ["main"]}, "would not elect"),
    ],
)
def test_a_node_of_an_older_version_is_judged_by_its_health(pair, values, cause):
    pair.own = WELL._replace(generation=Generation(1, "one", "r1"))
    pair.peers["n2"].health, pair.peers["n2"].replies = OLDER._replace(**values), False

    with pytest.raises(MoveError, match=cause):
        pair.targets().steering("main", "")


def test_an_election_is_not_left_to_an_unfit_node_and_one_that_may_be_dead(three):
    three.chooses_target, three.peers["n2"].findings = False, [BROKEN]
    three.peers["n3"].die()

    with pytest.raises(MoveError, match=r"n3 .*does not answer"):
        three.targets().steering("main", "")
    # move.yml has the other nodes stand aside when the target runs an older version.
    three.peers["n2"].health = WELL._replace(ineligible=["main"])
    assert three.targets().steering("main", "").source == "n1"


def test_a_holder_that_gives_way_prefers_a_fit_node_and_accepts_an_unfit_one(three):
    three.peers["n2"].findings = [BROKEN]

    assert ready_first(three, three.mover, three.config, "main", LACKING, three.told()) == ["n3", "n2"]


def test_a_reply_fits_into_one_packet(pair):
    peer = pair.peers["n2"]
    peer.findings = [failure("x" * 999, "y", "z" * 999)._replace(kind=str(n % 4)) for n in range(40)]

    pair.request("0" * 16, ["n2"])
    pair.clock.sleep(peer.seconds)

    assert len(json.dumps(peer.answer("0" * 16))) < 1200


@given(st.integers(0, 80), st.integers(0, 9), st.binary(max_size=9))
def test_a_damaged_message_is_a_reply_or_nothing(at, length, instead):
    reply = VerdictReply(("a",), (VerdictReason("why", "how", True, "kind", ("main",)),), ("b",))
    message = json.dumps(reply).encode()

    assert decode_reply(message) == reply
    assert isinstance(decode_reply(message[:at] + instead + message[at + length :]), VerdictReply | None)


def test_no_move_is_planned_while_the_holder_serves_a_vip_with_its_former_group(pair):
    pair.config.former_groups = {"main": [POD1["address"]]}
    assert pair.targets().steering("main", "").target == "n2"

    pair.mover.state.write_claim(Claim("main", "r1", True, (Vip.from_json(POD1),), {}, {}))

    with pytest.raises(MoveError, match=r"run site\.yml"):
        pair.targets().steering("main", "")
