# SPDX-License-Identifier: GPL-3.0-or-later
"""The monitor operation, which the engine runs every few seconds."""

from __future__ import annotations

import json
import re
import shutil

from cloudvip.base.model import Outcome
from cloudvip.core.audit import audit

from tests.unit.agent.conftest import Bench
from tests.unit.agent.fakes import POD1, TRANSIT


def test_monitor_makes_no_network_call(holder: Bench) -> None:
    assert holder.mover.monitor("main", False).outcome is Outcome.SUCCESS
    assert holder.cloud.calls == []


def test_monitor_succeeds_if_it_cannot_read_the_interfaces(holder: Bench) -> None:
    holder.ip.broken = "ip cannot be run: Cannot allocate memory"

    assert holder.mover.monitor("main", False).outcome is Outcome.SUCCESS


def test_monitor_fails_if_the_claim_is_incomplete(holder: Bench) -> None:
    file = holder.run / "claimed-main.json"
    file.write_text(json.dumps({**json.loads(file.read_text()), "complete": False}))

    assert holder.mover.monitor("main", False).outcome is Outcome.FAILED


def test_recurring_monitor_puts_a_missing_address_back(holder: Bench) -> None:
    del holder.ip.addresses["ens5"][POD1["address"]]

    assert holder.mover.monitor("main", True).outcome is Outcome.SUCCESS
    assert holder.has(POD1["address"])
    assert holder.cloud.calls == []
    assert len(holder.log.lines) == 1
    assert re.fullmatch(
        r"warning: operation=monitor group=main outcome=success total_ms=\d+ "
        r'problem="address missing: 10\.0\.0\.4 on ens5; put back"',
        holder.log.lines[0],
    )


def test_recurring_monitor_that_cannot_put_an_address_back_fails_if_a_peer_may_do_better(holder: Bench) -> None:
    del holder.ip.addresses["ens5"][POD1["address"]]
    holder.ip.stuck.add(POD1["address"])
    holder.meet_a_better_peer()

    result = holder.mover.monitor("main", True)

    assert result.outcome is Outcome.FAILED
    assert result.reason.startswith("10.0.0.4 is pending: it cannot be added to ens5")


def test_after_a_reboot_the_holder_reports_not_running_although_the_cloud_still_delivers_to_it(holder: Bench) -> None:
    shutil.rmtree(holder.run)
    for address in (TRANSIT, POD1):
        del holder.ip.addresses[address["interface"]][address["address"]]

    assert holder.mover.monitor("main", False).outcome is Outcome.NOT_RUNNING
    assert audit(holder.mover, "main", 25, False).outcome is Outcome.NOT_RUNNING
    assert holder.mover.claim("main", 50).outcome is Outcome.SUCCESS
    assert holder.has(POD1["address"])


def test_recurring_monitor_leaves_a_vip_group_alone_that_another_process_works_on(holder: Bench) -> None:
    del holder.ip.addresses["ens5"][POD1["address"]]

    with holder.state.lock("main"):
        assert holder.mover.monitor("main", True).outcome is Outcome.SUCCESS
        assert audit(holder.mover, "main", 25, True).outcome is Outcome.SUCCESS

    assert not holder.has(POD1["address"])


def test_a_restored_address_is_removed_again_if_the_vip_group_was_released_meanwhile(holder: Bench) -> None:
    del holder.ip.addresses["ens5"][POD1["address"]]
    holder.ip.meanwhile = lambda: holder.mover.release("main")

    assert holder.mover.monitor("main", True).outcome is Outcome.NOT_RUNNING
    assert not holder.has(POD1["address"])
    assert not holder.has(TRANSIT["address"])
