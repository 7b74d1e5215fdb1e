# SPDX-License-Identifier: GPL-3.0-or-later
"""The recurring audit: whether the cloud delivers the claimed VIPs to this node, and what happens if not."""

from __future__ import annotations

import pytest
from cloudvip.base.model import Outcome
from cloudvip.core.audit import audit

from tests.unit.agent.conftest import Bench
from tests.unit.agent.fakes import ADDED, OTHER_VNIC, POD1, TRANSIT, VNICS
from tests.unit.agent.tapped import Fault

POD1_ID = POD1["private_ip_id"]


def test_audit_makes_one_list_call_per_vnic(holder: Bench) -> None:
    assert audit(holder.mover, "main", 25, True).outcome is Outcome.SUCCESS
    asked = [(c.method, c.query["vnicId"][0]) for c in holder.cloud.calls]
    assert sorted(asked) == [("GET", VNICS["ens3"]), ("GET", VNICS["ens5"])]


def test_audit_reads_every_page(holder: Bench, monkeypatch: pytest.MonkeyPatch) -> None:
    # The VNIC's own address is on the first page.
    monkeypatch.setattr("cloudvip.clouds.oci.client._PAGE_SIZE", "1")

    assert audit(holder.mover, "main", 25, True).outcome is Outcome.SUCCESS
    assert holder.state.read("audit-main") == {
        "membership": "",
        "at": holder.clock.now(),
        "cloud": {TRANSIT["address"]: "here", POD1["address"]: "here"},
        "problem": "",
        "reclaims": {},
    }


@pytest.mark.parametrize("status", [401, 404, 429, 500])
def test_audit_treats_a_cloud_error_as_unknown_and_logs_it_once(holder: Bench, status: int) -> None:
    holder.cloud.faults.append(Fault("GET", "/privateIps", status, {"code": "X", "message": "y"}, count=1000))

    assert holder.audits(3) == [Outcome.SUCCESS] * 3
    assert len(holder.log.lines) == 1
    assert holder.log.lines[0].startswith("warning: operation=audit group=main outcome=success vips=2 ")
    assert set(holder.state.read("audit-main")["cloud"].values()) == {"unknown"}


def test_an_outage_with_changing_errors_logs_one_warning_and_one_recovery(holder: Bench) -> None:
    for status in (429, 500, 404, 503):
        holder.cloud.faults.append(Fault("GET", "/privateIps", status, {"code": f"X{status}", "message": "y"}, count=2))
        holder.audits(1)
    holder.cloud.faults.append(Fault("GET", "/privateIps", 500, {"code": "X", "message": "y"}))
    holder.audits(1)
    holder.audits(2)

    assert [line.partition(" ")[0] for line in holder.log.lines] == ["warning:", "info:"]


def test_audit_succeeds_without_cloud_metadata_service_and_token(holder: Bench) -> None:
    holder.state.remove("token")
    holder.cloud.down = True

    assert audit(holder.mover, "main", 25, True).outcome is Outcome.SUCCESS


def test_audit_reclaims_a_single_vip_that_the_cloud_delivers_elsewhere(holder: Bench) -> None:
    holder.lose(POD1)

    assert holder.audits(1) == [Outcome.SUCCESS]
    assert holder.cloud.vnic_of(POD1) == VNICS["ens5"]
    assert [c.path for c in holder.cloud.calls if c.method == "PUT"] == [f"/20160918/privateIps/{POD1_ID}"]
    assert len(holder.log.lines) == 1
    assert "the cloud delivers elsewhere: 10.0.0.4 on ens5" in holder.log.lines[0]
    assert f"requests={holder.cloud.of('PUT', '')[0].request.headers['opc-request-id']}/" in holder.log.lines[0]
    assert holder.state.read("audit-main")["cloud"] == {TRANSIT["address"]: "here", POD1["address"]: "here"}


def test_a_vip_that_is_stolen_repeatedly_is_reclaimed_only_every_ten_minutes(holder: Bench) -> None:
    began = holder.clock.now()
    taken_back = []
    for _ in range(120):
        holder.lose(POD1)
        assert holder.audits(1) == [Outcome.SUCCESS]
        if holder.cloud.vnic_of(POD1) != OTHER_VNIC:
            taken_back.append(round((holder.clock.now() - began) / 60))

    assert taken_back == pytest.approx(list(range(1, 120, 10)), abs=4)
    assert len([line for line in holder.log.lines if "operation=audit" in line]) <= 2 * len(taken_back)


@pytest.mark.parametrize("reset", ["claim", "apply"])
def test_a_claim_or_an_apply_resets_the_rate_limit_on_reclaiming_stolen_vips(holder: Bench, reset: str) -> None:
    holder.lose(POD1)
    holder.audits(1)
    getattr(holder.mover, reset)("main", 50)
    holder.lose(POD1)

    holder.audits(1)

    assert holder.cloud.vnic_of(POD1) == VNICS["ens5"]


def test_retrying_an_unclaimed_new_vip_does_not_reset_the_rate_limit_on_reclaiming_stolen_vips(holder: Bench) -> None:
    holder.configure(TRANSIT, POD1, ADDED)
    holder.mover.apply("main", 20)
    holder.lose(POD1)
    holder.audits(1)
    holder.lose(POD1)

    holder.audits(1)

    assert holder.cloud.vnic_of(POD1) == OTHER_VNIC


def test_a_failed_reclaim_does_not_fail_the_audit_and_is_retried_by_the_next_one(holder: Bench) -> None:
    holder.lose(POD1)
    holder.cloud.faults.append(Fault("PUT", POD1_ID, 503, {"code": "X", "message": "y"}, count=1000))

    assert holder.audits(2) == [Outcome.SUCCESS] * 2
    assert holder.state.read("audit-main")["cloud"][POD1["address"]] == "elsewhere"
    assert "10.0.0.4 is pending: not claimed: UpdatePrivateIp: 503" in holder.log.lines[-1]

    holder.cloud.faults.clear()
    holder.audits(1)
    assert holder.cloud.vnic_of(POD1) == VNICS["ens5"]


def test_audit_releases_the_group_instead_of_reclaiming_it_if_all_its_vips_are_elsewhere(holder: Bench) -> None:
    holder.lose(TRANSIT, POD1)

    result = audit(holder.mover, "main", 25, True)

    assert result.outcome is Outcome.NOT_RUNNING
    assert "10.0.0.4 on ens5" in result.reason
    assert not holder.has(TRANSIT["address"])
    assert not holder.has(POD1["address"])
    assert holder.cloud.of("PUT", "") == []
    assert holder.state.claim("main") is None
    assert [line.split(" total_ms")[0] for line in holder.log.lines] == [
        "warning: operation=audit group=main outcome=not_running vips=2"
    ]
    assert holder.mover.monitor("main", True) == (Outcome.NOT_RUNNING, "")


def yielded(bench: Bench, split: dict[str, int]) -> None:
    """Make an audit release the group while the node cannot see the peers in `split`."""
    bench.mover.claim("main", 50)
    bench.lose(TRANSIT, POD1)
    assert audit(bench.mover, "main", 25, True, lambda: split).outcome is Outcome.NOT_RUNNING
    bench.cloud.calls.clear()


def test_a_vip_group_lost_to_a_peer_in_a_split_brain_is_not_reclaimed_for_ten_minutes(bench: Bench) -> None:
    yielded(bench, {"vr2": 1})

    result = bench.mover.claim("main", 50, lambda: {"vr2": 1})

    assert result.outcome is Outcome.FAILED
    assert result.reason == (
        "another node took the group over while this one did not see vr2; not taken back for 600 s"
    )
    assert bench.cloud.calls == []
    assert not bench.has(POD1["address"])
    bench.clock.sleep(601)
    assert bench.mover.claim("main", 50, lambda: {"vr2": 1}).outcome is Outcome.SUCCESS
    # The other half of the cluster may reclaim the group too, but at this slow rate that is acceptable.
    assert audit(bench.mover, "main", 25, True, lambda: {"vr2": 1}).outcome is Outcome.SUCCESS


@pytest.mark.parametrize(
    ("at_audit", "at_claim"),
    [
        ({"vr2": 1}, {}),
        ({"vr2": 1}, {"vr2": 2}),
        ({"vr2": 1}, {"vr3": 1}),
        ({"vr2": 1}, {"vr2": 1, "vr3": 1}),
        ({}, {"vr2": 1}),
        ({}, {}),
    ],
    ids=["healed", "healed before the other one died", "another one", "one more", "split since", "never split"],
)
def test_a_vip_group_lost_in_a_split_brain_is_claimed_at_once_if_the_cluster_membership_has_changed(
    bench: Bench, at_audit: dict[str, int], at_claim: dict[str, int]
) -> None:
    yielded(bench, at_audit)

    assert bench.mover.claim("main", 50, lambda: at_claim).outcome is Outcome.SUCCESS


def test_releasing_vips_that_no_node_has_during_a_split_brain_does_not_delay_the_next_claim(holder: Bench) -> None:
    for address in (TRANSIT, POD1):
        holder.cloud.move(address, None)
    # The audit releases the group only if this node cannot reclaim it.
    holder.cloud.faults.append(Fault("PUT", "", 400, {"code": "X", "message": "y"}, count=2))
    assert audit(holder.mover, "main", 25, True, lambda: {"vr2": 1}).outcome is Outcome.NOT_RUNNING

    assert holder.mover.claim("main", 50, lambda: {"vr2": 1}).outcome is Outcome.SUCCESS


def test_a_manual_claim_overrides_and_clears_the_waiting_period_after_a_split_brain(bench: Bench) -> None:
    yielded(bench, {"vr2": 1})

    assert bench.mover.claim("main", 50).outcome is Outcome.SUCCESS
    assert bench.mover.release("main").outcome is Outcome.SUCCESS
    assert bench.mover.claim("main", 50, lambda: {"vr2": 1}).outcome is Outcome.SUCCESS


def test_an_audit_that_cannot_release_names_the_stuck_address(holder: Bench) -> None:
    holder.lose(TRANSIT, POD1)
    holder.ip.stuck.add(POD1["address"])

    result = audit(holder.mover, "main", 25, True)

    assert result.outcome is Outcome.FAILED
    assert "still there: 10.0.0.4/32" in result.reason


def test_an_audit_without_repair_changes_nothing(holder: Bench) -> None:
    def files() -> dict[str, bytes]:
        return {p.name: p.read_bytes() for p in holder.run.rglob("*.json") if p.name != "token.json"}

    before = files()
    holder.lose(POD1)
    assert audit(holder.mover, "main", 25, False).outcome is Outcome.SUCCESS
    holder.lose(TRANSIT)
    assert audit(holder.mover, "main", 25, False).outcome is Outcome.NOT_RUNNING

    assert holder.has(POD1["address"])
    assert holder.cloud.of("PUT", "") == []
    assert files() == before


def test_recurring_audits_add_jitter_and_reuse_a_recent_result(holder: Bench) -> None:
    holder.clock.sleeps.clear()

    # The first audit does not wait, because the engine may have further actions queued behind it.
    assert audit(holder.mover, "main", 25, True).outcome is Outcome.SUCCESS
    assert holder.clock.sleeps == []
    assert len(holder.cloud.calls) == 2
    holder.clock.sleep(29)
    assert audit(holder.mover, "main", 25, True).outcome is Outcome.SUCCESS
    assert len(holder.cloud.calls) == 2
    assert audit(holder.mover, "main", 25, False).outcome is Outcome.SUCCESS
    assert holder.clock.sleeps == [29]
    assert len(holder.cloud.calls) == 4
    holder.clock.sleep(1)
    assert audit(holder.mover, "main", 25, True).outcome is Outcome.SUCCESS
    assert holder.clock.sleeps == [29, 1, 3.0]
    assert len(holder.cloud.calls) == 6


def test_an_audit_succeeds_even_if_its_result_cannot_be_stored(holder: Bench, monkeypatch: pytest.MonkeyPatch) -> None:
    def full(*_: object) -> None:
        raise OSError("No space left on device")

    monkeypatch.setattr(holder.state, "write", full)

    assert audit(holder.mover, "main", 25, True).outcome is Outcome.SUCCESS


def test_audit_retries_a_vip_that_could_not_be_claimed_earlier(holder: Bench) -> None:
    holder.configure(TRANSIT, POD1, ADDED)
    holder.mover.apply("main", 20)
    holder.cloud.create(ADDED)

    assert audit(holder.mover, "main", 25, True).outcome is Outcome.SUCCESS
    assert holder.has(ADDED["address"])
    assert holder.state.claim("main").pending == {}


@pytest.mark.parametrize("pending", [False, True])
def test_audit_keeps_a_removed_vip_until_the_engine_applies_the_change(holder: Bench, pending: bool) -> None:
    if pending:
        holder.configure(TRANSIT, POD1, ADDED)
        holder.mover.apply("main", 20)
    # POD1 moves to another group, which nobody serves yet.
    holder.configure(TRANSIT)

    assert holder.audits(2) == [Outcome.SUCCESS] * 2
    assert holder.has(POD1["address"])


def test_audit_leaves_a_vip_to_its_new_group_which_has_claimed_it_already(holder: Bench) -> None:
    holder.configure(TRANSIT, edge=[POD1])
    holder.lose(POD1)

    assert holder.audits(1) == [Outcome.SUCCESS]
    assert holder.cloud.vnic_of(POD1) == OTHER_VNIC


def test_audit_claims_nothing_for_a_vip_group_that_another_node_has_taken_over(holder: Bench) -> None:
    holder.configure(TRANSIT, POD1, ADDED)
    holder.mover.apply("main", 20)
    holder.cloud.create(ADDED, OTHER_VNIC)
    holder.lose(TRANSIT, POD1)

    assert holder.audits(1) == [Outcome.NOT_RUNNING]
    assert {holder.cloud.vnic_of(address) for address in (TRANSIT, POD1, ADDED)} == {OTHER_VNIC}


def test_on_a_plain_network_a_released_vip_group_is_claimed_as_soon_as_no_other_node_answers(bench: Bench) -> None:
    driver = bench.share()
    bench.mover.claim("main", 50)
    driver.elsewhere = {TRANSIT["address"], POD1["address"]}
    assert audit(bench.mover, "main", 25, True, lambda: {"vr2": 1}).outcome is Outcome.NOT_RUNNING

    assert bench.mover.claim("main", 50, lambda: {"vr2": 1}).outcome is Outcome.FAILED

    driver.elsewhere.clear()
    assert bench.mover.claim("main", 50, lambda: {"vr2": 1}).outcome is Outcome.SUCCESS


def test_on_a_plain_network_audit_does_not_reclaim_a_vip_from_another_node(bench: Bench) -> None:
    driver = bench.share()
    bench.mover.claim("main", 50)
    driver.sent.clear()
    driver.elsewhere = {POD1["address"]}

    assert bench.audits(2) == [Outcome.SUCCESS] * 2

    assert driver.sent == []
    assert bench.has(POD1["address"])
    assert "another node has: 10.0.0.4 on ens5" in bench.log.lines[-1]
