# SPDX-License-Identifier: GPL-3.0-or-later
"""Releasing a group, whatever else is broken."""

from __future__ import annotations

import pytest
from cloudvip.base.model import Outcome
from cloudvip.core.audit import audit

from tests.unit.agent.conftest import Bench
from tests.unit.agent.fakes import ADDED, POD1, TRANSIT, FakeDriver


def test_release_makes_no_network_call(holder: Bench) -> None:
    assert holder.mover.release("main").outcome is Outcome.SUCCESS
    assert not holder.has(TRANSIT["address"])
    assert not holder.has(POD1["address"])
    assert holder.has("10.0.0.5")
    assert holder.cloud.calls == []
    assert holder.cloud.metadata_calls == []


@pytest.mark.parametrize("config", [None, "{", '{"version": 2}'])
def test_release_works_without_a_usable_configuration(holder: Bench, config: str | None) -> None:
    if config is None:
        holder.config_file.unlink()
    else:
        holder.config_file.write_text(config)

    assert holder.mover.release("main").outcome is Outcome.SUCCESS
    assert not holder.has(POD1["address"])


@pytest.mark.parametrize("claim", [None, "", "{", '{"vips": 1}', '{"revision": "r", "complete": true, "vips": [{}]}'])
def test_release_without_a_readable_claim_removes_the_configured_vips(bench: Bench, claim: str | None) -> None:
    bench.ip.addresses["ens5"][POD1["address"]] = 28
    if claim is not None:
        bench.run.mkdir()
        (bench.run / "claimed-main.json").write_text(claim)

    assert bench.mover.release("main").outcome is Outcome.SUCCESS
    assert not bench.has(POD1["address"])
    assert not bench.state.has_claim("main")


def test_release_warns_if_neither_the_claim_nor_the_configuration_is_readable(holder: Bench) -> None:
    (holder.run / "claimed-main.json").write_text("{")
    holder.config_file.unlink()

    assert holder.mover.release("main").outcome is Outcome.SUCCESS
    assert "warning: release main: neither the claim nor the configuration can be read" in holder.log.lines


def test_without_a_working_ip_command_a_release_fails_only_if_the_vip_group_was_claimed(bench: Bench) -> None:
    bench.ip.broken = "ip cannot be run: No such file or directory"
    assert bench.mover.monitor("main", False).outcome is Outcome.NOT_RUNNING
    assert bench.mover.claim("main", 50).outcome is Outcome.FAILED
    assert bench.mover.release("main").outcome is Outcome.SUCCESS
    bench.ip.broken = ""
    bench.mover.claim("main", 50)
    bench.ip.broken = "ip cannot be run: No such file or directory"

    assert bench.mover.release("main") == (Outcome.FAILED, bench.ip.broken)


def test_release_works_when_nothing_can_be_written(holder: Bench, monkeypatch: pytest.MonkeyPatch) -> None:
    def full(*_: object) -> None:
        raise OSError("No space left on device")

    monkeypatch.setattr(holder.state, "mark_released", full)
    monkeypatch.setattr(holder.state, "write", full)

    assert holder.mover.release("main").outcome is Outcome.SUCCESS
    assert not holder.has(POD1["address"])


def test_release_removes_a_vip_from_the_wrong_interface_too(bench: Bench) -> None:
    bench.ip.addresses["ens3"][POD1["address"]] = 32

    assert bench.mover.release("main").outcome is Outcome.SUCCESS
    assert not bench.has(POD1["address"])


def test_release_of_nothing_succeeds(bench: Bench) -> None:
    assert bench.mover.release("main").outcome is Outcome.SUCCESS
    assert bench.ip.batches == []


def test_release_fails_only_if_an_address_is_still_there(holder: Bench) -> None:
    holder.ip.stuck.add(POD1["address"])

    result = holder.mover.release("main")

    assert result.outcome is Outcome.FAILED
    assert "still there: 10.0.0.4/32" in result.reason
    assert not holder.has(TRANSIT["address"])


def test_release_does_not_wait_for_the_vip_group_s_lock(holder: Bench) -> None:
    with holder.state.lock("main"):
        assert holder.mover.release("main").outcome is Outcome.SUCCESS

    assert not holder.has(POD1["address"])
    assert holder.clock.sleeps == []
    assert len(holder.ip.batches) == 1


@pytest.mark.parametrize("operation", ["claim", "claim again", "apply", "audit"])
def test_an_operation_in_progress_is_undone_if_the_vip_group_is_released_meanwhile(
    bench: Bench, operation: str
) -> None:
    client = bench.use(FakeDriver())
    if operation != "claim":
        bench.mover.claim("main", 50)
        bench.configure(TRANSIT, POD1, ADDED)
    client.elsewhere = {POD1["address"]}
    client.meanwhile = lambda: bench.mover.release("main")

    result = (
        audit(bench.mover, "main", 25, True)
        if operation == "audit"
        else getattr(bench.mover, operation.split()[0])("main", 50)
    )

    assert result.outcome is not Outcome.SUCCESS
    assert client.sent == []
    assert not any(bench.has(v["address"]) for v in (TRANSIT, POD1, ADDED))
    assert not bench.state.has_claim("main")
    assert bench.mover.monitor("main", True).outcome is Outcome.NOT_RUNNING
