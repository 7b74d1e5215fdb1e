# SPDX-License-Identifier: GPL-3.0-or-later
"""Claiming a group."""

from __future__ import annotations

import json
import re
import stat

import pytest
from cloudvip.base.model import Cause, Outcome

from tests.unit.agent.conftest import Bench
from tests.unit.agent.emulated import Node, holders
from tests.unit.agent.fakes import ADDED, OTHER_VNIC, POD1, POD1_V6, TRANSIT, VNICS, FakeDriver
from tests.unit.agent.tapped import Fault

POD1_ID = POD1["private_ip_id"]


def test_claim_moves_every_address_with_one_call_each_and_puts_them_on_the_interfaces(bench: Bench) -> None:
    result = bench.mover.claim("main", 50)

    assert result.outcome is Outcome.SUCCESS
    assert [bench.cloud.vnic_of(address) for address in (TRANSIT, POD1)] == [VNICS["ens3"], VNICS["ens5"]]
    assert bench.ip.addresses["ens3"][TRANSIT["address"]] == 32
    assert bench.ip.addresses["ens5"][POD1["address"]] == 32
    api_calls = [c for c in bench.cloud.calls if c.path != "/v1/x509"]
    assert [c.method for c in api_calls] == ["PUT", "PUT"]
    assert len(bench.ip.batches) == 1


def test_claim_with_a_cached_token_needs_neither_metadata_nor_federation(holder: Bench) -> None:
    holder.cloud.metadata_down = True

    assert holder.mover.claim("main", 50).outcome is Outcome.SUCCESS
    assert holder.cloud.metadata_calls == []
    assert {c.method for c in holder.cloud.calls} == {"PUT"}


def test_a_claim_logs_its_start_its_first_error_and_its_end(bench: Bench) -> None:
    error = {"code": "ServiceUnavailable", "message": "x"}
    bench.cloud.faults.append(Fault("PUT", POD1_ID, 503, error, {"opc-request-id": "R"}, count=2))

    bench.mover.claim("main", 50)

    assert bench.log.lines[0] == "info: operation=claim group=main outcome=started"
    assert re.fullmatch(
        r"info: operation=claim group=main outcome=success vips=2 total_ms=\d+ interfaces_ms=\d+ cloud_ms=\d+ "
        r'retries=2 retried="UpdatePrivateIp: 503 ServiceUnavailable x \(request-id R\)" '
        r"requests=[0-9A-F/]+,[0-9A-F/]+",
        bench.log.lines[2],
    )
    assert bench.log.lines[1].startswith("warning: an attempt to claim has failed: UpdatePrivateIp: 503")
    assert len(bench.log.lines) == 3


def test_a_failed_claim_says_which_address_and_what_to_do(bench: Bench) -> None:
    bench.cloud.faults.append(Fault("PUT", POD1_ID, 400, {"code": "InvalidParameter", "message": "no"}))
    bench.meet_a_better_peer()

    result = bench.mover.claim("main", 50)

    assert result.reason.startswith("10.0.0.4 is pending: not claimed: UpdatePrivateIp: ")
    assert TRANSIT["address"] not in result.reason
    assert bench.log.lines[-2].startswith("warning: operation=claim group=main outcome=failed vips=2 total_ms=")
    assert f"problem={json.dumps(result.reason)}" in bench.log.lines[-2]


@pytest.mark.parametrize("status", [429, 500, 502, 503])
def test_claim_retries_after_throttling_and_server_errors(bench: Bench, status: int) -> None:
    bench.cloud.faults.append(Fault("PUT", POD1_ID, status, {"code": "Some", "message": "later"}, count=3))

    assert bench.mover.claim("main", 50).outcome is Outcome.SUCCESS
    assert len(bench.cloud.of("PUT", POD1_ID)) == 4
    assert len(bench.cloud.of("PUT", TRANSIT["private_ip_id"])) == 1
    assert len(bench.clock.sleeps) == 3


def test_claim_honours_retry_after(bench: Bench) -> None:
    bench.cloud.faults.append(Fault("PUT", POD1_ID, 429, None, {"retry-after": "7"}))

    assert bench.mover.claim("main", 50).outcome is Outcome.SUCCESS
    assert bench.clock.sleeps == [7.0]


def test_a_claim_that_cannot_succeed_before_its_deadline_fails_and_removes_the_addresses(bench: Bench) -> None:
    bench.cloud.faults.append(Fault("PUT", POD1_ID, 503, {"code": "ServiceUnavailable", "message": "x"}, count=1000))
    bench.meet_a_better_peer()

    result = bench.mover.claim("main", 10)

    assert result.outcome is Outcome.FAILED
    assert "10.0.0.4" in result.reason
    assert "503" in result.reason
    assert bench.clock.monotonic() < 10
    assert not bench.has(POD1["address"])
    assert not bench.has(TRANSIT["address"])
    assert bench.mover.monitor("main", False).outcome is Outcome.NOT_RUNNING


def test_claim_gives_up_on_a_second_401(bench: Bench) -> None:
    bench.cloud.faults.append(Fault("PUT", POD1_ID, 401, {"code": "NotAuthenticated", "message": "x"}, count=1000))

    bench.mover.claim("main", 50)

    assert bench.pending() == {POD1["address"]: Cause.REFUSED}
    assert len(bench.cloud.of("PUT", POD1_ID)) == 2


def test_a_claim_is_retried_if_the_api_response_shows_the_vip_on_another_vnic(bench: Bench) -> None:
    liar = {"id": POD1_ID, "ipAddress": POD1["address"], "vnicId": OTHER_VNIC}
    bench.cloud.faults.append(Fault("PUT", POD1_ID, 200, liar))

    assert bench.mover.claim("main", 50).outcome is Outcome.SUCCESS
    assert len(bench.cloud.of("PUT", POD1_ID)) == 2


@pytest.mark.parametrize(("operation", "outcome"), [("claim", Outcome.FAILED), ("apply", Outcome.SUCCESS)])
def test_a_claim_or_apply_waits_for_a_locked_vip_group_and_then_reports_the_lock(
    holder: Bench, operation: str, outcome: Outcome
) -> None:
    with holder.state.lock("main"):
        result = getattr(holder.mover, operation)("main", 50)

    assert result == (outcome, "another cloudvip process is at work on group main on this node")
    assert 24 < holder.clock.monotonic() < 27
    assert holder.cloud.calls == []
    assert holder.mover.monitor("main", False).outcome is Outcome.SUCCESS


def test_a_second_claim_proceeds_when_the_first_releases_the_lock(
    bench: Bench, monkeypatch: pytest.MonkeyPatch
) -> None:
    lock = bench.state.lock("main")
    monkeypatch.setattr(bench.clock, "sleep", lambda _: lock.__exit__())

    assert bench.mover.claim("main", 50).outcome is Outcome.SUCCESS


def test_claiming_a_held_vip_group_again_does_not_disturb_a_monitor(bench: Bench) -> None:
    client = bench.use(FakeDriver())
    bench.mover.claim("main", 50)
    bench.configure(TRANSIT, POD1, ADDED)
    seen = []
    client.meanwhile = lambda: seen.append(bench.mover.monitor("main", True).outcome)

    assert bench.mover.claim("main", 50).outcome is Outcome.SUCCESS
    assert seen == [Outcome.SUCCESS]


def test_a_node_that_stalled_during_a_claim_sends_no_request_afterwards(bench: Bench) -> None:
    client = bench.use(FakeDriver())
    client.meanwhile = lambda: setattr(bench.clock, "frozen", 31.0)

    result = bench.mover.claim("main", 50)

    assert result.outcome is Outcome.FAILED
    assert "this node stalled for 31 s" in result.reason
    assert client.sent == []
    assert not bench.has(POD1["address"])


def test_a_node_that_stalled_while_waiting_for_the_lock_claims_nothing(
    bench: Bench, monkeypatch: pytest.MonkeyPatch
) -> None:
    lock = bench.state.lock("main")

    def freeze(_: float) -> None:
        bench.clock.frozen += 31
        lock.__exit__()

    monkeypatch.setattr(bench.clock, "sleep", freeze)

    result = bench.mover.claim("main", 50)

    assert result.outcome is Outcome.FAILED
    assert "this node stalled for 31 s" in result.reason
    assert bench.cloud.of("PUT", "") == []


def test_a_remark_that_the_cloud_driver_returns_with_a_claim_is_logged(bench: Bench) -> None:
    bench.use(FakeDriver(note="found again under another OCID"))

    assert bench.mover.claim("main", 50).outcome is Outcome.SUCCESS
    assert 'note="found again under another OCID; found again under another OCID"' in bench.log.lines[-1]


def test_ipv4_and_ipv6_vips_are_claimed_and_released_alike(bench: Bench) -> None:
    client = bench.use(FakeDriver())
    bench.configure(POD1, {**POD1_V6, "address": "2001:DB8:0::4"})

    assert bench.mover.claim("main", 50).outcome is Outcome.SUCCESS
    assert client.sent == ["10.0.0.4", "2001:db8::4"]
    assert bench.ip.addresses["ens5"]["2001:db8::4"] == 128
    assert bench.mover.monitor("main", True).outcome is Outcome.SUCCESS
    assert bench.mover.release("main").outcome is Outcome.SUCCESS
    assert bench.ip.addresses["ens5"] == {"10.0.0.5": 28}


def test_runtime_state_is_for_root_only_and_holds_no_half_written_file(holder: Bench) -> None:
    assert stat.S_IMODE(holder.run.stat().st_mode) == 0o700
    assert {p.name for p in holder.run.iterdir()} == {
        "claimed-main.json",
        "claims-main.json",
        "endpoint-127.0.0.1.json",
        "events",
        "lock-main",
        "lock-record.main",
        "token.json",
        "record-main.json",
    }
    assert {stat.S_IMODE(p.stat().st_mode) for p in holder.run.rglob("*") if p.is_file()} == {0o600}
    assert stat.S_IMODE((holder.run / "events").stat().st_mode) == 0o700


@pytest.mark.parametrize("effect", ["drop", "apply_then_fail"])
def test_a_call_that_gets_no_answer_is_repeated(node: Node, effect: str) -> None:
    node.lab.fault(effect=effect, service="api", method="PUT", count=3)

    assert node.mover.claim("main", 30).outcome is Outcome.SUCCESS
    assert holders(node.lab) == {node.vnic("ens3"), node.vnic("ens5")}
