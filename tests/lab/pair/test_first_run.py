# SPDX-License-Identifier: GPL-3.0-or-later
"""The cluster of `make test`: a pair with keepalived on bare Debian nodes."""

from tests.lab.pair.story import NEW_PAIR, VIP
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import builds
from tests.lab.support.traffic import ask


@builds(NEW_PAIR)
def test_a_new_pair_survives_a_power_cut_of_the_holder(cluster):
    assert "WARNING" not in cluster.converge().output
    holder, standby = cluster.holder, cluster.standby
    assert ask("client", VIP) == holder

    cluster.hit("kill", holder)

    wait_until("an answer of the standby", lambda: ask("client", VIP) == standby)
    cluster.heal()
    cluster.wait_until_well()
