"""A node clears a resource's fail count within a minute, but only after Pacemaker has acted on it."""

import pytest
from cloudvip.base import process
from cloudvip.engines.pacemaker.retries import FailureCleanup

from tests.unit.agent.fakes import FakeClock

VIPS, WEB = "cloudvip-main", "cloudvip.service.web"
STATUS = """<result>
  <resources>
    <resource id="{id}" resource_agent="{agent}" {flags}><node name="{node}"/></resource>
    <resource id="cloudvip.service.db" role="{other}"/>
  </resources>
  <node_history>
    <node name="n1"><resource_history id="{id}" migration-threshold="2" fail-count="{count}"/></node>
  </node_history>
  <failures><failure op_key="{id}_monitor_10000" node="n1" exitcode="{code}"/></failures>
</result>"""
MOVED = {"id": WEB, "agent": "", "flags": "", "node": "n2", "other": "Started", "count": 2, "code": 1}


@pytest.mark.parametrize(
    ("status", "cleared_at"),
    [
        ({}, [36]),
        ({"count": 1, "code": 5, "flags": 'pending="Monitoring"'}, [36]),
        ({"node": "n1", "flags": 'blocked="true" failed="true"'}, [36]),
        ({"id": VIPS, "agent": "ocf:cloudvip:vips"}, [4]),
        pytest.param({"count": 1}, [], id="the first failure counts on"),
        pytest.param({"node": "n1"}, [], id="not stopped yet"),
        pytest.param({"other": "Stopping"}, [], id="Pacemaker is busy"),
        pytest.param({"id": "mine"}, [], id="somebody else's resource"),
    ],
)
def test_a_fail_count_is_cleared_only_after_pacemaker_has_acted_on_it(monkeypatch, status, cleared_at):
    clock, cleared = FakeClock(), []

    def run(argv, **_):
        cleared.extend([clock.monotonic()] if "--cleanup" in argv else [])
        return STATUS.format(**MOVED | status).encode()

    monkeypatch.setattr(process, "run", run)
    cleanup = FailureCleanup(clock)
    for _ in range(60):
        cleanup.step("n1")
        clock.sleep(2)

    assert cleared[:1] == cleared_at
