# SPDX-License-Identifier: GPL-3.0-or-later
"""A run with one wrong input on a healthy pair loses no packet, and the pair still fails over."""

import pytest

from tests.lab.pair.story import KEEPALIVED, PACEMAKER
from tests.lab.support.inventories import copy_of_checkout, extra
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import on
from tests.wrong_inputs import HARMLESS, WRONG

# The role vip_agent behaves the same with both engines, so its cases run only with Pacemaker.
CASES = [pytest.param(KEEPALIVED if row[0].startswith("keepalived") else PACEMAKER, *row, id=row[0]) for row in WRONG]


def assert_fails_over(cluster, traffic):
    holder = cluster.holder
    cluster.hit("kill", holder)
    cluster.wait_for_move(holder, 30)
    wait_until("an answer from every target", traffic.answers)
    cluster.heal()
    cluster.wait_until_well()


@pytest.mark.parametrize(("recipe", "name", "value", "message"), CASES)
def test_a_run_with_a_wrong_input_loses_no_packet_and_keeps_failover_working(cluster, traffic, name, value, message):
    play = cluster.play("site.yml", *extra(**{"vip_agent_prove_timeout": 0, name: value}))

    assert (traffic.lost(), cluster.moves()) == ({}, []), play.failure
    if message is not None:
        assert play.returncode != 0
        assert message in " ".join(play.output.split()), play.failure
    if any(play.changed.values()):
        assert_fails_over(cluster, traffic)


@on(PACEMAKER)
def test_a_run_with_unusual_but_harmless_variables_succeeds_and_keeps_failover_working(cluster, traffic):
    cluster.run("site.yml", *extra(**HARMLESS))

    assert (traffic.lost(), cluster.moves()) == ({}, [])
    assert_fails_over(cluster, traffic)


@on(PACEMAKER)
def test_an_agent_with_an_import_error_is_not_installed(cluster, traffic, tmp_path):
    cluster.checkout = copy_of_checkout(tmp_path)
    with (cluster.checkout / "agent/cloudvip/base/netdev.py").open("a") as source:
        source.write("import only_in_newer_pythons\n")

    play = cluster.play("site.yml")

    assert play.returncode != 0
    assert "only_in_newer_pythons" in play.output, play.failure
    assert (traffic.lost(), cluster.moves()) == ({}, [])
    assert_fails_over(cluster, traffic)
