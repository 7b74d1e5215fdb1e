# SPDX-License-Identifier: GPL-3.0-or-later
"""The figures in the table of automatic actions in agent/README.md are those of the code."""

import math
import re
from itertools import pairwise
from pathlib import Path
from unittest.mock import Mock

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent.plan import shutdown_timeout
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines.pacemaker import fencing
from cloudvip.base.model import LINGER, SPLIT_HOLD_DOWN, TAKE_BACK_HOLD_DOWN
from cloudvip.base.process import ProcessError
from cloudvip.core import budget, restart_limit
from cloudvip.core.router import watch
from cloudvip.core.turns import TURN
from cloudvip.engines import schedule
from cloudvip.engines.keepalived import consumer
from cloudvip.policy import upkeep
from cloudvip.report.notify import Hook, Notifier

from tests.unit.agent.engines.test_vrrp import left, rig

__all__ = ["left", "rig"]

ROOT = Path(__file__).parents[3]
ROWS = re.sub(r"\[(.*?)\]\(.*?\)", r"\1", (ROOT / "agent/README.md").read_text())
LIMITS = {cells[1].strip(): cells[2:4] for cells in (line.split("|") for line in ROWS.splitlines()) if cells[4:]}


def figures(action):
    (limit,) = ("".join(cells) for name, cells in LIMITS.items() if name.startswith(action))
    return [float(figure) for figure in re.findall(r"\d+(?:\.\d+)?", limit)]


def test_the_shutdown_timeout_covers_checking_the_target_node_and_the_slowest_claim():
    assert shutdown_timeout({"pace": {"claim_timeout": 240}}) > 20 + 240


FIGURES = {
    "give another node": [TURN],
    "give way": [budget.MAX_MOVES],
    "fail back": [budget.MAX_FAILBACKS],
    "power a node on": [restart_limit.MAX_RESTARTS],
    "take a VIP or its route back": [TAKE_BACK_HOLD_DOWN / 60],
    "claim a pending": [schedule.AUDIT_EVERY, 60],
    "claim again": [SPLIT_HOLD_DOWN / 60],
    "put an address back": [schedule.MONITOR_EVERY],
    "repair interfaces": [5, upkeep.POLL],
    "delete a former holder's": [2 * LINGER],
    "fence a node": [int(fencing.ATTEMPTS), 15],
}


@pytest.mark.parametrize("action", FIGURES)
def test_the_table_of_automatic_actions_matches_the_limits_in_the_code(action):
    assert figures(action) == FIGURES[action]


class StopError(Exception):
    """Ends a service's loop."""


def times_of_calls(bench, count):
    """Return a list of call times, and a function that appends to it and raises StopError at the `count`th call."""
    times = []

    def call(*_, **__):
        times.append(bench.clock.monotonic())
        if len(times) == count:
            raise StopError
        return ""

    return times, call


def test_router_settings_that_keep_being_changed_are_repaired_at_the_documented_rate(bench, monkeypatch):
    times, call = times_of_calls(bench, 4)
    monkeypatch.setattr(watch, "repair", call)
    monkeypatch.setattr(watch, "NetlinkWatcher", Mock())
    # The service's handler would keep SIGTERM from ending pytest.
    monkeypatch.setattr(watch, "signal", Mock())

    with pytest.raises(StopError):
        watch.watch(bench.mover)

    assert [*{b - a for a, b in pairwise(times)}] == figures("repair a router's")


def test_a_keepalived_that_keeps_ignoring_adverts_is_reloaded_at_the_documented_rate(rig, monkeypatch):
    times, call = times_of_calls(rig.bench, 4)
    monkeypatch.setattr(consumer, "repair", call)
    monkeypatch.setattr(consumer, "signal", Mock())
    # Its threads would outlive the test, and run into the stand-ins of later ones.
    monkeypatch.setattr(consumer.crash, "start_thread", Mock())
    monkeypatch.setattr(consumer.select, "poll", lambda: Mock(poll=lambda ms: rig.bench.clock.sleep(ms / 1000)))
    rig.keepalived.start()

    with pytest.raises(StopError):
        rig.consumer.run()

    assert [*{b - a for a, b in pairwise(times)}] == figures("reload keepalived")


def test_a_hook_is_retried_for_the_documented_time(bench):
    times, spool = [], bench.state.subdirectory("spool")
    spool.write("1", {"event": "moved", "id": "1"})

    def send(*_):
        times.append(bench.clock.monotonic())
        raise ProcessError("it is down")

    Notifier([Hook("command", "/bin/false", ("moved",))], spool, bench.clock, bench.log, send, bench.state).run()

    assert [math.ceil(times[-1] / 60), max(b - a for a, b in pairwise(times))] == [15, 60]
