# SPDX-License-Identifier: GPL-3.0-or-later
"""The cluster of `make test`: a pair with keepalived on bare Debian nodes."""

import re

from tests.lab.pair.story import NEW_PAIR, VIP
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import builds
from tests.lab.support.traffic import ask

TIMERS = re.compile(r"(?:advert_int|down_timer_adverts) [\d.]+")


@builds(NEW_PAIR)
def test_a_new_pair_is_built_as_planned_and_survives_a_power_cut_of_the_holder(cluster):
    plan = cluster.run("site.yml", "--check", "--diff")
    run = cluster.converge()

    assert "WARNING" not in run.output
    assert plan.listed == run.listed
    assert {f"pair: cloud: add the private IP {VIP}", "pair: n1, n2: write /etc/keepalived/keepalived.conf"} <= {
        *run.listed
    }
    assert set(TIMERS.findall(plan.output)) == set(
        TIMERS.findall(cluster.sh("n1", "cat /etc/keepalived/keepalived.conf"))
    )
    holder, standby = cluster.holder, cluster.standby
    assert ask("client", VIP) == holder

    cluster.hit("kill", holder)

    wait_until("an answer of the standby", lambda: ask("client", VIP) == standby)
    cluster.heal()
    cluster.wait_until_well()
