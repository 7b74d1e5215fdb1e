# SPDX-License-Identifier: GPL-3.0-or-later
"""The cloud's services fail for `--outage` seconds. Nothing moves, and the cluster recovers by itself."""

import time

import pytest
from cloudvip.base.retry import _MAX_DELAY as BACKOFF_SECONDS
from cloudvip.clouds.driver import CALL_SECONDS

from tests.lab.oci.story import DEMO
from tests.lab.support import engines
from tests.lab.support.drills import STORM
from tests.lab.support.engines import AUDIT, RESOURCE
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import on

pytestmark = on(DEMO)
# Pacemaker runs the audit once a minute.
AUDIT_SECONDS = 60
# Time beyond the retry interval, for connecting and for the several API calls of a takeover.
MARGIN_SECONDS = 3
# The time from one failed start to the next: failure-timeout, which Pacemaker evaluates at full seconds.
NEXT_START_SECONDS = 7
DNS = [
    {"effect": "status", "service": "dns", "probability": 0.5},
    {"effect": "drop", "service": "dns"},
]
METADATA = [{"effect": "hang", "service": "imds"}, {"effect": "drop", "service": "federation"}]


@pytest.mark.parametrize(
    ("faults", "truth"), [(DNS + METADATA, "here"), (STORM + DNS + METADATA, "unknown")], ids=["api is up", "all"]
)
def test_an_outage_of_the_clouds_services_moves_no_vip_and_loses_no_packet(cluster, traffic, request, faults, truth):
    holder = cluster.holder
    for fault in faults:
        cluster.control.add_fault(fault)
    cluster.sh(holder, f"rm -f {AUDIT}")
    wait_until("the cluster's audit", lambda: cluster.sh(holder, f"cat {AUDIT}", check=False), AUDIT_SECONDS + 20)
    assert cluster.stays(request.config.getoption("--outage"))
    assert engines.cloud_states(cluster, holder) == {truth}
    assert RESOURCE not in engines.failures(cluster, holder)
    cluster.control.clear_faults()
    assert engines.audit(cluster, holder).code == 0
    assert engines.cloud_states(cluster, holder) == {"here"}
    assert cluster.moves() == []
    assert traffic.lost() == {}


@pytest.mark.parametrize(
    ("fault", "interval"),
    [
        ({"effect": "status", "status": 503}, BACKOFF_SECONDS),
        ({"effect": "drop"}, BACKOFF_SECONDS),
        ({"effect": "hang"}, BACKOFF_SECONDS + CALL_SECONDS),
        # The agent does not retry a 404 for long, so Pacemaker repeats the start, on each node in turn.
        ({"effect": "status", "status": 404}, NEXT_START_SECONDS),
    ],
    ids=lambda value: str(value.get("status", value["effect"])) if isinstance(value, dict) else "",
)
@pytest.mark.causes_failures
def test_the_vips_of_a_holder_that_dies_in_an_api_outage_move_when_the_api_returns(
    cluster, traffic, request, fault, interval
):
    old = cluster.holder
    cluster.control.add_fault({**fault, "service": "api"})
    cluster.hit("kill", old)
    time.sleep(request.config.getoption("--outage"))
    assert cluster.fault_hits() > 0
    assert cluster.moves() == []
    returned = time.monotonic_ns()
    cluster.control.clear_faults()
    cluster.wait_for_move(old, interval + MARGIN_SECONDS)
    wait_until("an answer from every target", traffic.answers)
    assert traffic.back_after(returned) < interval + MARGIN_SECONDS
