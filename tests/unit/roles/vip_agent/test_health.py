# SPDX-License-Identifier: GPL-3.0-or-later
"""When a node that cannot serve gives way, and when it is the last choice."""

import json
from unittest.mock import Mock

import pytest
from cloudvip.base.model import Claim
from cloudvip.base.state import State
from cloudvip.core.mover import Mover
from cloudvip.engines.exchange import Exchange, Health, decode
from cloudvip.engines.steering import MoveError
from cloudvip.report import give_way, health
from hypothesis import given
from hypothesis import strategies as st

from tests.unit.roles.vip_agent.fakes import FakeClock, FakeLog

WELL = Health("r1", {}, "", "")


def lacking(*vips):
    return WELL._replace(unserved={"main": list(vips)}, why="it drops them")


class Holder(Exchange):
    def __init__(self, directory, monkeypatch):
        self._file = directory / "config.json"
        self.mover = Mover(str(self._file), State(str(directory)), log=FakeLog(), clock=FakeClock())
        self.mover.state.write_claim(Claim("main", "r1", True, (), {}, {}))
        self.own, self.others, self.engine, self.move, self.cloud = WELL, {}, Mock(), Mock(), Mock()
        monkeypatch.setattr(health, "health_of", lambda *_: self.own)
        monkeypatch.setattr(give_way, "move", self.move)
        monkeypatch.setattr(give_way, "delivered_to", self.cloud)
        self.told, self.peers_confirm = WELL, True
        self.configure()
        self.run(2)
        self.own = lacking("a", "b")

    def configure(self, **keys):
        groups = {"main": {"revision": "r1", "vips": []}}
        self._file.write_text(json.dumps({"version": 1, "cloud": "none", "groups": groups, **keys}))
        self.restart()

    def restart(self):
        self._watcher = health.Watcher(self.mover, self.mover.config(), self.engine, self)

    def tell(self, health, last_choice, seconds):
        self.told, self.last_choice = health, last_choice
        self.mover.clock.sleep(seconds)

    def ask(self):
        moves = self.told.moves if self.peers_confirm else ()
        return {name: other._replace(moves=moves) for name, other in self.others.items()}

    def run(self, seconds, **others):
        """Return how many moves it has begun so far."""
        self.others = others
        for _ in range(seconds // 2):
            self._watcher.step(has_changed=True)
        return self.move.call_count


@pytest.fixture
def holder(tmp_path, monkeypatch):
    return Holder(tmp_path, monkeypatch)


def test_it_gives_way_to_the_node_that_serves_most(holder):
    assert holder.run(14, n2=lacking("a"), n3=WELL._replace(connections="none"), n4=WELL) == 1
    assert holder.engine.steering.call_args.args[-1] == "n4"


@pytest.mark.parametrize(
    "other",
    [lacking("a", "b"), lacking("c"), WELL._replace(revision="r0"), WELL._replace(ineligible=["main"]), None],
    ids=["the same defect", "another defect", "other VIPs", "in FAULT", "silent"],
)
def test_it_keeps_the_group_unless_another_node_is_known_to_do_better(holder, other):
    assert holder.run(120, **({"n2": other} if other else {})) == 0


def test_a_repair_that_reaches_the_standby_some_seconds_earlier_moves_nothing(holder):
    holder.run(60, n2=holder.own)
    holder.run(8, n2=WELL)
    holder.own = WELL

    assert holder.run(60, n2=WELL) == 0


def test_it_keeps_what_it_still_serves_while_the_cloud_does_not_answer(holder):
    holder.cloud.side_effect = MoveError("the cloud does not say")

    assert holder.run(120, n2=WELL) == 0


def test_moves_that_do_not_help_become_rare(holder):
    assert holder.run(3600, n2=WELL) == 3


def test_only_a_standby_is_the_last_choice(holder):
    holder.run(2)
    assert holder.last_choice == set()

    holder.mover.state.remove_claim("main")
    holder.run(2)
    assert holder.last_choice == {"main"}


@given(st.integers(0, 120), st.integers(0, 9), st.binary(max_size=9))
def test_a_damaged_message_is_a_health_or_nothing(at, length, instead):
    message = lacking("a").encode()

    assert decode(message) == lacking("a")
    assert isinstance(decode(message[:at] + instead + message[at + length :]), Health | None)
