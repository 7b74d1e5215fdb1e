# SPDX-License-Identifier: GPL-3.0-or-later
"""The cluster's monitor, every few seconds."""

from __future__ import annotations

import json
import re
import shutil

from cloudvip.base.model import Outcome
from cloudvip.core.audit import audit

from tests.unit.roles.vip_agent.conftest import Bench
from tests.unit.roles.vip_agent.fakes import POD1, TRANSIT


def test_monitor_before_anything_is_configured_is_not_running(bench: Bench) -> None:
    bench.config_file.unlink()

    assert bench.mover.monitor("main", False).outcome is Outcome.NOT_RUNNING


def test_monitor_makes_no_network_call(bench: Bench) -> None:
    bench.mover.claim("main", 50)
    bench.cloud.calls.clear()

    assert bench.mover.monitor("main", False).outcome is Outcome.SUCCESS
    assert bench.cloud.calls == []


def test_monitor_that_cannot_look_says_nothing_against_the_claim(bench: Bench) -> None:
    bench.mover.claim("main", 50)
    bench.ip.broken = "ip cannot be run: Cannot allocate memory"

    assert bench.mover.monitor("main", False).outcome is Outcome.SUCCESS


def test_monitor_does_not_trust_a_claim_that_was_cut_short(bench: Bench) -> None:
    bench.mover.claim("main", 50)
    file = bench.run / "claimed-main.json"
    file.write_text(json.dumps({**json.loads(file.read_text()), "complete": False}))

    assert bench.mover.monitor("main", False).outcome is Outcome.FAILED


def test_recurring_monitor_puts_a_missing_address_back(bench: Bench) -> None:
    bench.mover.claim("main", 50)
    bench.log.lines.clear()
    bench.cloud.calls.clear()
    del bench.ip.addresses["ens5"][POD1["address"]]

    assert bench.mover.monitor("main", True).outcome is Outcome.SUCCESS
    assert bench.has(POD1["address"])
    assert bench.cloud.calls == []
    assert len(bench.log.lines) == 1
    assert re.fullmatch(
        r"warning: operation=monitor group=main outcome=success total_ms=\d+ "
        r'problem="address missing: 10\.0\.0\.4 on ens5; put back"',
        bench.log.lines[0],
    )


def test_recurring_monitor_that_cannot_put_an_address_back_fails(bench: Bench) -> None:
    bench.mover.claim("main", 50)
    del bench.ip.addresses["ens5"][POD1["address"]]
    bench.ip.stuck.add(POD1["address"])

    result = bench.mover.monitor("main", True)

    assert result.outcome is Outcome.FAILED
    assert result.reason.startswith(
        "address missing: 10.0.0.4 on ens5; put back, which failed: 10.0.0.4 is not on ens5"
    )


def test_after_a_reboot_of_the_holder_nothing_runs_although_the_cloud_still_delivers_here(bench: Bench) -> None:
    bench.mover.claim("main", 50)
    shutil.rmtree(bench.run)
    for address in (TRANSIT, POD1):
        del bench.ip.addresses[address["interface"]][address["address"]]

    assert bench.mover.monitor("main", False).outcome is Outcome.NOT_RUNNING
    assert audit(bench.mover, "main", 25, False).outcome is Outcome.NOT_RUNNING
    assert bench.mover.claim("main", 50).outcome is Outcome.SUCCESS
    assert bench.has(POD1["address"])


def test_recurring_monitor_leaves_a_group_alone_that_another_process_works_on(bench: Bench) -> None:
    bench.mover.claim("main", 50)
    del bench.ip.addresses["ens5"][POD1["address"]]

    with bench.state.lock("main"):
        assert bench.mover.monitor("main", True).outcome is Outcome.SUCCESS
        assert audit(bench.mover, "main", 25, True).outcome is Outcome.SUCCESS

    assert not bench.has(POD1["address"])


def test_putting_back_is_undone_when_the_group_was_released_meanwhile(bench: Bench) -> None:
    bench.mover.claim("main", 50)
    del bench.ip.addresses["ens5"][POD1["address"]]
    bench.ip.meanwhile = lambda: bench.mover.release("main")

    assert bench.mover.monitor("main", True).outcome is Outcome.NOT_RUNNING
    assert not bench.has(POD1["address"])
    assert not bench.has(TRANSIT["address"])
