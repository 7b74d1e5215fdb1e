# SPDX-License-Identifier: GPL-3.0-or-later
"""The health service clears only the failures that are over, and logs those that it cannot clear."""

from unittest.mock import Mock

import pytest
from cloudvip.base import process
from cloudvip.base.errors import CloudError, ErrorKind
from cloudvip.base.model import Presence
from cloudvip.clouds.driver import Location, unknown_location
from cloudvip.engines.exchange import HealthMessage
from cloudvip.engines.pacemaker.exchange import AttributeHealthExchange

from tests.unit.agent.engines.test_retries import MOVED, STATUS
from tests.unit.agent.fakes import ask_about_failed_claim


@pytest.mark.parametrize(
    ("kind", "was_transient", "is_kept"),
    [
        (ErrorKind.PERMISSION, False, True),
        (ErrorKind.FATAL, False, True),
        pytest.param(ErrorKind.PERMISSION, True, False, id="a denial after an outage"),
        (ErrorKind.RETRYABLE, False, False),
    ],
)
def test_a_permission_error_from_the_cloud_is_not_taken_for_an_outage_that_clears_a_recorded_claim_failure(
    bench, monkeypatch, kind, was_transient, is_kept
):
    mover = bench.mover
    mover.record("main").store_claim("has failed", was_transient)

    for place in (unknown_location(CloudError(kind, "no")), Location(Presence.ELSEWHERE)):
        monkeypatch.setattr(mover, "cloud", Mock(**{"return_value.holders.return_value": {"vip": place}}))
        ask_about_failed_claim(mover)

    assert bool(mover.record("main").read().last_claim.problem) is is_kept


@pytest.mark.parametrize(("failing", "warnings"), [("crm_resource", 2), ("crm_mon", 0), ("", 0)])
def test_a_pacemaker_resource_cleanup_that_keeps_failing_is_logged_once_a_minute(bench, monkeypatch, failing, warnings):
    bench.amend(site={"units": ["web"]})
    mover, config = bench.mover, bench.mover.config()
    status = STATUS.format(**MOVED | {"id": "cloudvip-main", "agent": "ocf:cloudvip:vips", "node": "elsewhere"})

    def run(argv, **_):
        if argv[0] == failing:
            raise process.ProcessError(f"{failing} failed with status 102")
        return status.replace('"n1"', f'"{config.node}"').encode()

    monkeypatch.setattr(process, "run", run)
    monkeypatch.setattr(mover.log, "warning", Mock())
    exchange = AttributeHealthExchange(mover, config)
    for _ in range(50):
        exchange.publish(HealthMessage("", {}), (), 2)

    assert ["crm_resource failed" in call.args[0] for call in mover.log.warning.mock_calls] == [True] * warnings
