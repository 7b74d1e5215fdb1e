# SPDX-License-Identifier: GPL-3.0-or-later
"""The delay between the API's move of a private IP and the rerouting of its packets."""

from ipaddress import IPv4Address
from types import SimpleNamespace

from lab.fabric.delayed_moves import DelayedMoves
from lab.fabric.view import Floating, View


def view(vnic, vnics="abc"):
    return View((), tuple(SimpleNamespace(vnic_id=v) for v in vnics), (Floating("ip", IPv4Address(1), vnic),), ())


def test_each_move_takes_effect_at_its_scheduled_time_and_a_new_address_at_once():
    turns = DelayedMoves()
    for vnic, at in (("a", 5.0), ("b", 10.0), ("c", 12.0)):
        turns.note(view(vnic), at)

    assert [turns.in_effect(view("c"), now).floatings[0].vnic_id for now in (1, 10, 11, 12)] == list("abbc")


def test_a_move_takes_effect_at_once_if_the_old_vnic_is_gone():
    turns = DelayedMoves()
    turns.note(view("a"), 0.0)
    turns.note(view("b", "bc"), 10.0)

    assert turns.in_effect(view("b", "bc"), 1).floatings[0].vnic_id == "b"
