# SPDX-License-Identifier: GPL-3.0-or-later
"""The real `hcloud` stays within half of Hetzner's rate limit in the outage that costs the most requests."""

import time

import pytest

from lab.hetzner.api import HOURLY_LIMIT
from lab.probe import NS_PER_S
from tests.lab.clouds.story import FIVE_IPS_PACEMAKER, floating_ip_answers
from tests.lab.support.cluster import other
from tests.lab.support.recipe import on

SECONDS = 120
REFUSED_ASSIGNMENT = {"effect": "status", "service": "api", "method": "POST", "status": 503}


@on(FIVE_IPS_PACEMAKER)
@pytest.mark.causes_failures
def test_a_standby_claims_sparingly_during_an_outage_and_takes_over_after_it(cluster, show):
    old = cluster.holder
    # hcloud reads the floating IP and the server before each assignment that fails.
    cluster.control.add_fault(REFUSED_ASSIGNMENT)

    cluster.hit("kill", old)
    time.sleep(SECONDS)

    # Extrapolate to an hour. The first minute counts only once, because a back-off begins with short pauses.
    times = [(event["t"] - cluster.since) / NS_PER_S for event in cluster.events("api")]
    first = sum(at < 60 for at in times)
    hourly = first + (len(times) - first) * (3600 - 60) / (SECONDS - 60)
    show(f"{cluster.engine}, five VIPs: {hourly:.0f} requests an hour")
    assert 0 < hourly < HOURLY_LIMIT / 2
    cluster.control.clear_faults()
    cluster.wait_for_move(old)
    assert floating_ip_answers() == [other(old)] * 5
