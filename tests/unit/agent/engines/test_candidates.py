# SPDX-License-Identifier: GPL-3.0-or-later
"""With Pacemaker, a holder leaves only for a peer on which the scheduler would start the group."""

import pytest
from cloudvip.base.comparison import Situation, compare
from cloudvip.base.fitness import NO_LINK, SERVICE_FAILS, Fitness, losses_of
from cloudvip.engines.engine import STANDBY, Obstacle
from cloudvip.engines.exchange import HealthMessage
from cloudvip.engines.pacemaker import crm_mon, exchange


@pytest.mark.parametrize(
    ("obstacles", "expected"),
    [
        ([], ["n2"]),
        ([Obstacle("this node is in standby", "", STANDBY)], []),
        ([Obstacle("service web has failed on this node", "", groups=("main",))], []),
        ([Obstacle("service web has failed on this node", "", groups=("other",))], ["n2"]),
    ],
)
def test_a_holder_that_serves_nothing_waits_while_pacemaker_bars_its_peer(bench, monkeypatch, obstacles, expected):
    attributes = exchange.AttributeHealthExchange(bench.mover, bench.mover.config())
    monkeypatch.setattr(exchange, "peers", lambda _: {"192.0.2.2": "n2"})
    monkeypatch.setattr(attributes, "query", lambda _: {"n2": HealthMessage("", {"main": Fitness((SERVICE_FAILS,))})})
    monkeypatch.setattr(crm_mon, "query", lambda *_: None)
    monkeypatch.setattr(crm_mon, "find_obstacles", lambda *_: obstacles)

    peers = next(attributes.answers("main", is_urgent=True))

    assert compare(Situation({"a"}, Fitness(losses=losses_of("a", NO_LINK)), peers)).targets == expected
