# SPDX-License-Identifier: GPL-3.0-or-later
"""In Oracle Cloud, a VIP is deleted, recreated or moved away: the agent serves the other VIPs, and reports it."""

import json

import pytest
from cloudvip.base.model import Outcome
from cloudvip.core.adopt import adopt
from cloudvip.engines.steering import MoveProgress
from cloudvip.report.history import sentence
from cloudvip.report.metrics import metrics

from tests.integration.agent.engines.test_elector import scene
from tests.unit.agent.cli.test_move import holder, moved
from tests.unit.agent.emulated import private_ip
from tests.unit.agent.fakes import OTHER_VNIC, POD1, POD1_V6, TRANSIT, VNICS
from tests.unit.agent.report.test_history import history
from tests.unit.agent.tapped import Fault

__all__ = ["history", "holder", "scene"]

NOT_FOUND = {"code": "NotAuthorizedOrNotFound", "message": "x"}
ANEW = {**POD1, "private_ip_id": "ocid1.privateip.oc99.lab.anew"}


def pending(bench):
    return list(bench.state.claim("main").pending)


def kinds(history):
    """Return the kinds of events other than moves, sorted, because events of one instant have no order."""
    return sorted(event["event"] for event in history.events() if event["event"] != "moved")


@pytest.mark.parametrize("deleted", [[POD1], [POD1_V6], [TRANSIT, POD1, POD1_V6]], ids=["IPv4", "IPv6", "all"])
def test_a_claim_with_deleted_vips_serves_the_others_at_once_and_audits_keep_them(bench, history, deleted):
    vips = [TRANSIT, POD1, POD1_V6]
    bench.configure(*vips)
    for vip in deleted:
        bench.cloud.delete(vip)

    assert bench.mover.claim("main", 50).outcome is Outcome.SUCCESS

    assert bench.clock.sleeps == []
    assert all(bench.cloud.vnic_of(vip) == vip["vnic_id"] for vip in vips if vip not in deleted)
    # A service that binds to a deleted VIP has to start.
    assert all(bench.has(vip["address"]) for vip in vips)
    bench.cloud.calls.clear()
    assert bench.audits(3) == [Outcome.SUCCESS] * 3
    assert bench.cloud.of("PUT", "") == []
    assert pending(bench) == [vip["address"] for vip in deleted]
    assert kinds(history) == ["missing"]


def test_a_vip_that_has_become_a_vnics_primary_address_counts_as_missing(bench):
    bench.cloud.delete(POD1)
    bench.cloud.create(ANEW, OTHER_VNIC, is_primary=True)

    assert bench.mover.claim("main", 50).outcome is Outcome.SUCCESS
    assert bench.audits(1) == [Outcome.SUCCESS]

    assert pending(bench) == [POD1["address"]]
    assert bench.cloud.vnic_of(ANEW) == OTHER_VNIC


@pytest.mark.parametrize("refused", [["PUT"], ["PUT", "GET"]], ids="+".join)
def test_a_claim_fails_on_a_404_that_may_be_a_missing_permission(bench, refused):
    bench.cloud.delete(TRANSIT)
    bench.cloud.faults += [Fault(method, "/privateIps", 404, NOT_FOUND, count=1000) for method in refused]
    bench.meet_a_better_peer()

    assert bench.mover.claim("main", 50).outcome is Outcome.FAILED
    assert not bench.has(POD1["address"])


@pytest.mark.parametrize("vips", [[POD1], [TRANSIT, POD1]], ids=["alone", "with another"])
@pytest.mark.parametrize("by", ["a colleague", "the playbook"])
def test_the_holder_claims_a_deleted_vip_again_once_it_is_recreated(bench, history, vips, by):
    bench.configure(*vips)
    bench.mover.claim("main", 50)
    bench.cloud.delete(POD1)
    assert bench.audits(5) == [Outcome.SUCCESS] * 5
    bench.cloud.create(ANEW, OTHER_VNIC)

    if by == "the playbook":
        bench.configure(*vips[:-1], ANEW)
        bench.mover.apply("main", 20)
    else:
        bench.audits(1)

    assert bench.cloud.vnic_of(ANEW) == VNICS["ens5"]
    assert (pending(bench), bench.has(POD1["address"])) == ([], True)
    assert bench.audits(1) == [Outcome.SUCCESS]
    assert kinds(history) == ["missing", "restored"]


def test_a_deleted_vip_does_not_hide_that_another_node_has_taken_the_rest(bench):
    bench.cloud.delete(POD1)
    bench.mover.claim("main", 50)
    bench.lose(TRANSIT)

    assert bench.audits(1) == [Outcome.NOT_RUNNING]


def test_while_patroni_is_silent_a_leader_whose_vips_were_deleted_steps_down_only_when_a_peer_has_one(scene):
    bench = scene.bench
    scene.hear(True)
    for vip in (TRANSIT, POD1):
        bench.cloud.delete(vip)
    assert scene.hear(None)

    bench.cloud.create(TRANSIT, OTHER_VNIC)
    bench.clock.sleep(10)
    assert not scene.hear(None)


def test_the_patroni_leader_does_not_repeat_its_claim_because_one_vip_was_deleted_in_the_cloud(scene):
    scene.bench.cloud.delete(POD1)

    for _ in range(15):
        assert scene.hear(True)
        scene.bench.clock.sleep(3)

    assert len(scene.bench.cloud.of("PUT", TRANSIT["private_ip_id"])) == 1


@pytest.mark.parametrize("deleted", [[POD1], [TRANSIT, POD1]], ids=["one", "all"])
def test_a_planned_move_succeeds_once_the_vips_that_still_exist_have_arrived(holder, deleted):
    holder.lose(TRANSIT)
    for vip in deleted:
        holder.cloud.delete(vip)

    assert moved(holder, lambda _: MoveProgress("vr2")).failure == ""
    assert holder.mover.lingering.get("main")


def test_a_node_adopts_the_vip_group_that_it_already_serves_although_one_vip_was_deleted_in_the_cloud(bench):
    bench.mover.claim("main", 50)
    bench.state.remove_claim("main")
    bench.cloud.delete(POD1)

    assert adopt(bench.mover, "main", 20)
    assert pending(bench) == [POD1["address"]]


@pytest.mark.usefixtures("root")
def test_status_and_doctor_report_a_deleted_vip_and_that_the_node_would_take_over(node):
    node.lab.do(node.lab.cloud.delete_private_ip(private_ip(node.lab, POD1).id))
    node.mover.claim("main", 20)

    said = json.loads(node.run("status", "--json")[1])

    assert (said["would_take_over"], len(said["missing"])) == (True, 1)
    assert [bool(vip["pending"]) for vip in said["groups"]["main"]["vips"]] == [False, True]
    assert 'cloudvip_group_pending_vips{vip_cluster="",group="main"} 1' in metrics(node.mover)
    for command in ("status", "doctor"):
        code, output, _ = node.run(command)
        assert code == 1
        assert all(words in output for words in ("10.0.0.4 does not exist", "run the playbook", "would take over, but"))


@pytest.mark.parametrize(
    ("taken", "owner"), [([POD1], OTHER_VNIC), ([POD1], None), ([TRANSIT, POD1], None)], ids=["moved", "one", "all"]
)
def test_the_history_and_the_hooks_report_that_a_vip_was_taken_and_restored(bench, history, taken, owner):
    hook = {"kind": "command", "target": "/bin/true", "on": ["taken", "restored"]}
    history.notify.write_text(json.dumps({"hooks": [hook]}))
    bench.mover.claim("main", 50)
    for vip in taken:
        bench.cloud.move(vip, owner)

    assert bench.audits(2) == [Outcome.SUCCESS] * 2

    said = {event["event"]: sentence(event) for event in history.events()}
    assert f"the cloud delivers 10.0.0.4 to {owner or 'nobody'}" in said["taken"]
    assert "10.0.0.4 of main is back" in said["restored"]
    assert sorted(history.told()) == ["restored", "taken"]


def test_a_detached_vip_is_reclaimed_at_every_audit_without_a_back_off(bench):
    bench.mover.claim("main", 50)

    for _ in range(5):
        bench.cloud.move(POD1, None)
        bench.audits(1)
        assert bench.cloud.vnic_of(POD1) == VNICS["ens5"]


def test_a_vip_that_audits_fail_to_reclaim_is_logged_once_as_taken_and_pending_and_then_as_restored(bench, history):
    bench.mover.claim("main", 50)
    bench.lose(POD1)
    bench.cloud.faults.append(Fault("PUT", "", 400, {"code": "X", "message": "y"}, count=3))
    bench.audits(3)
    assert kinds(history) == ["missing", "taken"]

    bench.mover.claim("main", 50)

    assert kinds(history) == ["missing", "restored", "taken"]
