# SPDX-License-Identifier: GPL-3.0-or-later
"""A planned move with keepalived succeeds only on a new master that keeps the group, and has started its services."""

import pytest
from cloudvip.engines.keepalived import steering
from cloudvip.engines.keepalived.states import record_state
from cloudvip.engines.steering import MoveProgress


class Move(steering.VrrpSteering):
    """A move whose new master is still starting its services. advertiser: the peer whose advert has arrived last."""

    advertiser = ""

    def _master(self):
        return self.advertiser

    def _services_on(self, _master):
        return MoveProgress(busy=True)


@pytest.fixture
def move(holder, monkeypatch):
    """A move that has begun on the holder."""
    monkeypatch.setattr(steering, "set_fault", lambda *_: None)
    holder.amend(node="n1", vrrp={"main": 7})
    record_state(holder.state, "main", "MASTER")
    move = Move(holder.mover, holder.mover.config(), "main", "")
    move.begin()
    record_state(holder.state, "main", "FAULT")
    holder.mover.release("main")
    return move


def test_a_move_fails_if_the_target_becomes_vrrp_master_and_gives_up_again(move, holder):
    move.advertiser = "n2"
    move.progress()

    record_state(holder.state, "main", "MASTER")

    progress = move.progress()
    assert (progress.holder, "has become master and given up" in progress.failure) == ("", True)


def test_a_move_keeps_waiting_for_the_services_of_a_backup_that_becomes_master_late(move, holder):
    holder.clock.sleep(5)
    assert "no other node has become master" in move.progress().failure

    move.advertiser = "n2"

    assert move.progress() == MoveProgress(busy=True)
